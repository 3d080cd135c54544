package io.hearsay.internal.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.Message;
import io.hearsay.internal.node.message.Interceptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;

/**
 * Records an observation for each message that is sent or processed, whose handlers propagate the trace in the headers.
 * The keys follow OpenTelemetry's conventions for messaging. An observation lasts until the operation's future
 * completes.
 */
public record ObservingInterceptor(ObservationRegistry registry) implements Interceptor
{
    @Override
    public <T> T send(
        final boolean isRequest,
        final String name,
        final Map<String, String> headers,
        final Function<Map<String, String>, T> action)
    {
        final Map<String, String> carrier = new LinkedHashMap<>(headers);
        final SenderContext<Map<String, String>> context = new SenderContext<>(
            (ignore, key, value) -> carrier.put(key, value), isRequest ? Kind.CLIENT : Kind.PRODUCER);
        context.setCarrier(carrier);
        return observe(isRequest ? "request" : "publish", name, context, () -> action.apply(carrier));
    }

    @Override
    public <T> T receive(final boolean isRequest, final Message<?> message, final Supplier<T> action)
    {
        final ReceiverContext<Map<String, String>> context =
            new ReceiverContext<>(Map::get, isRequest ? Kind.SERVER : Kind.CONSUMER);
        context.setCarrier(message.headers());
        return observe(isRequest ? "serve" : "process", message.topic(), context, action);
    }

    /** The name of a topic is not a tag of the timers, because an application may use any number of topics. */
    private <T> T observe(
        final String operation, final String name, final Observation.Context context, final Supplier<T> action)
    {
        final Observation observation = Observation.createNotStarted("hearsay." + operation, () -> context, registry)
            .contextualName(operation + " " + name)
            .lowCardinalityKeyValue("messaging.system", "hearsay")
            .lowCardinalityKeyValue("messaging.operation.name", operation)
            .highCardinalityKeyValue("messaging.destination.name", name)
            .start();
        final T result;
        try
        {
            result = observation.scoped(action);
        }
        catch (final RuntimeException | Error ex)
        {
            observation.stop(); // The scope has recorded the error.
            throw ex;
        }

        completionOf(result).whenComplete((value, failure) ->
            (failure == null ? observation : observation.error(unwrap(failure))).stop());
        return result;
    }

    private static Throwable unwrap(final Throwable failure)
    {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static CompletionStage<?> completionOf(final Object result)
    {
        if (result instanceof CompletionStage<?> stage)
        {
            return stage;
        }
        return result instanceof Map<?, ?> futures ? CompletableFuture.allOf(
            futures.values().toArray(new CompletableFuture<?>[0])) : CompletableFuture.completedFuture(null);
    }
}

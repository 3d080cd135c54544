package io.hearsay.system.api;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.NodeClosedException;
import io.hearsay.Subscription;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.system.api.PublicApi.Call;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Tests that a change which can no longer take effect is refused, and not ignored. */
class ClosedNodeTest
{
    private static final Set<String> TYPES = Set.of(
        "Hearsay", "Topic", "TopicSet", "Table", "Endpoint", "Role", "FileStore", "Counters", "NearCache",
        "GossipEngine", "GossipClient", "SharedTable");

    /** A method also counts as a change if it returns nothing, a future or a subscription. */
    private static final String CHANGES = "(try|put|offer|delete).*|request(All)?|add|remove|withdraw";

    /** These calls lose nothing after a close: they release something, report readiness, or are only hints. */
    private static final Set<String> HARMLESS = Set.of(
        "close", "requestClose", "resign", "ready", "discover", "putLoaded", "watchPrefix", "watchKeys");

    @Test
    void shouldRefuseEveryChangeAfterClose()
    {
        final List<Call> ignored = new ArrayList<>();
        TestCluster.test(1, cluster ->
        {
            final Samples samples = new Samples(cluster);
            samples.node.close();
            samples.client.close();
            for (final Call call : PublicApi.calls())
            {
                if (isChange(call) && !isRefused(samples, call))
                {
                    ignored.add(call);
                }
            }
        });

        assertEquals(List.of(), ignored);
    }

    @Test
    void shouldRefuseNewTagsWhileTheEngineIsClosing()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay node = cluster.start("a", () -> Hearsay.builder().errorHandler(_ -> {}).build().start());

            GossipEngine.of(node).requestClose();

            assertThrows(NodeClosedException.class, () -> node.updateTags(Map.of("zone", "2")));
        });
    }

    @Test
    void shouldRefuseOptionsOfABuilderThatHasCreatedItsNode()
    {
        TestCluster.test(1, cluster ->
        {
            final HearsayBuilder builder = cluster.start("a", Hearsay::builder);
            builder.build().close();

            assertThrows(IllegalStateException.class, () -> builder.errorHandler(_ -> {}));
            assertThrows(IllegalStateException.class, () -> builder.attach(cluster.disk("a")));
        });
    }

    private static boolean isChange(final Call call)
    {
        if (!call.needsTarget() || !TYPES.contains(call.owner().getSimpleName()))
        {
            return false;
        }

        final Method method = (Method)call.executable();
        final Class<?> result = method.getReturnType();
        final boolean mayChange =
            result == void.class || result == CompletableFuture.class || method.getName().matches(CHANGES);
        return result == Subscription.class || mayChange && !HARMLESS.contains(method.getName());
    }

    private static boolean isRefused(final Samples samples, final Call call) throws ReflectiveOperationException
    {
        try
        {
            final Object result = call.invoke(samples.target(call), samples.arguments(call));
            return result instanceof CompletableFuture<?> future ?
                future.isCompletedExceptionally() : Long.valueOf(GossipClient.CLOSED).equals(result);
        }
        catch (final InvocationTargetException ex)
        {
            return ex.getCause() instanceof NodeClosedException || ex.getCause() instanceof IllegalStateException;
        }
    }
}

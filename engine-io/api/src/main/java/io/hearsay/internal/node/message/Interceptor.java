package io.hearsay.internal.node.message;

import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.Message;

/** Wraps the sending and the processing of a node's messages, on the threads that do them. */
public interface Interceptor
{
    /**
     * Sends a message or a request.
     *
     * @param action sends with the given headers. It returns a future, a map of futures, a boolean or null.
     */
    <T> T send(boolean isRequest, String name, Map<String, String> headers, Function<Map<String, String>, T> action);

    /**
     * Calls a listener or a handler.
     *
     * @param action makes the call, and returns the stage of the listener or the handler, or null.
     */
    <T> T receive(boolean isRequest, Message<?> message, Supplier<T> action);
}

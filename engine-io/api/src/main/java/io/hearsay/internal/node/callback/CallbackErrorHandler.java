package io.hearsay.internal.node.callback;

/** Receives the exceptions of application code. Implementations must be thread-safe. */
@FunctionalInterface
public interface CallbackErrorHandler
{
    /**
     * Reports an exception.
     *
     * @param callback describes the failed call, such as <code>a listener for table "flags"</code>.
     */
    void onError(String callback, Throwable error);
}

package io.hearsay.internal.options;

import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;

import io.hearsay.Discovery;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

/** Stores the options of an engine. The setters of <code>GossipEngine.Context</code> document them. */
public interface EngineOptions
{
    /** Sets an option from a string in the same format as its system property. */
    void set(String key, String text);

    /** Sets a numeric option. Lengths are in bytes and durations are in nanoseconds. */
    void set(String key, long value);

    void discovery(Discovery discovery);

    void passphrase(char[] passphrase);

    void passphraseFile(Path file);

    void key(byte[] key);

    void keyFile(Path... files);

    void insecure(boolean isInsecure);

    void idleStrategy(IdleStrategy strategy);

    void threadFactory(ThreadFactory factory);

    void errorHandler(ErrorHandler handler);

    void externalAgent(boolean isExternal);

    /** Applies defaults and validates all options. Repeated calls have no effect. */
    void conclude();
}

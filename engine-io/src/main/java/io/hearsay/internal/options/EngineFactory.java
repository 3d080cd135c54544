package io.hearsay.internal.options;

import java.nio.file.Path;
import java.util.function.Function;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;

/**
 * Creates engines and clients.
 *
 * @param <E> <code>GossipEngine</code>.
 * @param <C> <code>GossipClient</code>.
 * @param <X> <code>ClientContext</code>.
 * @param <H> <code>MessageHeader</code>.
 */
public interface EngineFactory<E, C, X, H>
{
    /** Creates options whose initial values are looked up by the names of their system properties. */
    EngineOptions newOptions(Function<String, String> properties);

    /** Returns the options of the engine that a builder's node will launch. */
    EngineOptions optionsOf(HearsayBuilder builder);

    E launch(EngineOptions options);

    E engineOf(Hearsay node);

    C connect(Path directory, X context);

    H newHeader(long nodeId, long sequence, int topic);
}

package io.hearsay.internal.provider;

/**
 * Creates builders of nodes.
 *
 * @param <B> <code>HearsayBuilder</code>.
 */
public interface NodeFactory<B>
{
    B newBuilder();
}

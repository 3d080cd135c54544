package io.hearsay.internal.keys;

import java.util.Map;

/**
 * The cluster name and the key files with which an engine started. Each file maps to the ID of its key.
 */
public record InitialKeys(String clusterName, Map<KeySource, Integer> sources)
{
}

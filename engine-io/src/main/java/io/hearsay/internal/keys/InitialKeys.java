package io.hearsay.internal.keys;

import java.util.Map;

/** Files of an engine's keys when it started, with the id of each key, of which the cluster's name is part. */
public record InitialKeys(String clusterName, Map<KeySource, Integer> sources)
{
}

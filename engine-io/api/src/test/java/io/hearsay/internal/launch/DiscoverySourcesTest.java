package io.hearsay.internal.launch;

import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.node.NodeBuilder;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class DiscoverySourcesTest
{
    private final HearsayBuilder builder = Hearsay.builder().insecure(true).option("hearsay.discovery", "file:a");

    @Test
    void shouldCombineCallsAndOverrideProperty()
    {
        builder.discovery("file:b").discovery().discovery(List::of).discovery(List::of);
        GossipEngine.configure(builder, context -> context.discovery("file:c", "file:d"));

        assertEquals(5, sourceCount());
    }

    @Test
    void shouldReplaceSeedsWithOption()
    {
        builder.discovery("file:b", "file:c").option("hearsay.discovery", "").discovery("file:d");

        assertEquals(1, sourceCount());
    }

    private int sourceCount()
    {
        final EngineInputs inputs = NodeBuilder.of(builder).engineOptions();
        inputs.conclude();
        return inputs.discovery.size();
    }
}

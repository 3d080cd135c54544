package io.hearsay.spring;

import java.util.List;
import java.util.Map;

import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.internal.spring.NodeHealth;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class NodeHealthTest
{
    @Test
    void shouldShowExactlyTheRowsOfHealth()
    {
        final Health health = new Health()
        {
            @Override
            public List<String> problems()
            {
                return List.of("Stuck. [ENGINE_STUCK]");
            }

            @Override
            public List<String> notices()
            {
                return List.of("Slow. [SERVER_SLOW]", "Alone. [NO_CONTACT]");
            }
        };

        assertEquals(
            new NodeHealth(false, Map.of(
                "state", Hearsay.State.DEGRADED, "members", Map.of(),
                "problems", health.problems(), "notices", health.notices())),
            NodeHealth.of(Hearsay.State.DEGRADED, List.of(), health));
    }
}

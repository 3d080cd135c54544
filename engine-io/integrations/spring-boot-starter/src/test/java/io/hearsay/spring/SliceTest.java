package io.hearsay.spring;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import io.hearsay.Hearsay;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;

import static org.junit.jupiter.api.Assertions.assertEquals;

@HearsayTest
@Import(SliceTest.Limits.class)
@Timeout(60)
class SliceTest
{
    @Autowired
    private Hearsay node;

    @Autowired
    private Limits limits;

    @Test
    void shouldCallImportedListeners() throws InterruptedException
    {
        node.topic("limits.changed").publish("EURUSD=1");

        assertEquals("EURUSD=1", limits.changes.take());
    }

    static class Limits
    {
        private final BlockingQueue<String> changes = new LinkedBlockingQueue<>();

        @HearsayListener("limits.changed")
        void onChange(final String change)
        {
            changes.add(change);
        }
    }
}

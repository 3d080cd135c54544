package io.hearsay.internal.client.request;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.engine.ResponseHandler;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

class PendingRequestsTest
{
    private record Request(long nodeId, long id, long deadlineNs) implements ResponseHandler
    {
        @Override
        public void onResponse(final Outcome outcome, final DirectBuffer buffer, final int offset, final int length)
        {
        }
    }

    @Test
    void shouldAgreeWithAListWhileEntriesAreReused()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final PendingRequests pending = new PendingRequests(-100);
        final List<Request> model = new ArrayList<>();
        for (int i = 0; i < 10_000; i++)
        {
            final long nodeId = random.nextInt(5);
            if (model.isEmpty() || random.nextBoolean())
            {
                final Request request = new Request(nodeId, pending.lastId() + 1, random.nextInt(50));
                assertEquals(request.id, pending.add(nodeId, request.deadlineNs, request));
                model.add(request);
            }
            else if (random.nextBoolean())
            {
                final Request request = model.remove(random.nextInt(model.size()));
                assertNull(pending.remove(request.nodeId + 1, request.id));
                assertSame(request, pending.remove(request.nodeId, request.id));
                assertNull(pending.remove(request.nodeId, request.id));
            }
            else
            {
                final Request request = Collections.min(model, Comparator.comparingLong(Request::deadlineNs));
                assertNull(pending.removeDue(request.deadlineNs - 1, request.id));
                assertNull(pending.removeDue(request.deadlineNs, request.id - 1));
                assertSame(request, pending.removeDue(request.deadlineNs, request.id));
                model.remove(request);
            }

            final long[] ids = model.stream().filter(each -> each.nodeId == nodeId).mapToLong(Request::id).toArray();
            assertArrayEquals(ids, pending.idsTo(nodeId));
            assertEquals(ids.length == 0 ? PendingRequests.NONE : ids[0], pending.oldestTo(nodeId));
        }
    }
}

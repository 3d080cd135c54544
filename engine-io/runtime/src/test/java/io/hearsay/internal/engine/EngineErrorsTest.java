package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.errors.ErrorLogReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

class EngineErrorsTest
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(64 * 1024));
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger(ErrorLogger.NAME);
    private final Handler handler = new Handler()
    {
        @Override
        public void publish(final LogRecord record)
        {
            logged.add(record.getMessage());
        }

        @Override
        public void flush()
        {
        }

        @Override
        public void close()
        {
        }
    };

    @BeforeEach
    void listen()
    {
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening()
    {
        logger.removeHandler(handler);
        logger.setUseParentHandlers(true);
    }

    private static IOException here()
    {
        return new IOException("no route to 10.0.0.5:7400");
    }

    private static IOException elsewhere()
    {
        return new IOException("no route to 10.0.0.5:7400");
    }

    private List<String> entries()
    {
        final List<String> entries = new ArrayList<>();
        ErrorLogReader.read(buffer, (count, firstMs, lastMs, text) ->
            entries.add(count + " " + text.lines().findFirst().orElse("")));
        return entries;
    }

    @Test
    void shouldDeduplicateErrorsWithDifferentStackTraces()
    {
        final EngineErrors errors = new EngineErrors(buffer, null, error -> {});
        for (int i = 0; i < 4; i++)
        {
            errors.onError(here());
            errors.onError(elsewhere());
        }
        errors.onError(new IOException("another"));

        assertEquals(
            List.of("8 java.io.IOException: no route to 10.0.0.5:7400", "1 java.io.IOException: another"), entries());
        assertEquals(List.of(), logged, "The default logger must not be used if there is a custom handler.");
    }

    @Test
    void shouldLogEachDistinctErrorOnceByDefault()
    {
        final EngineErrors errors = new EngineErrors(buffer, null, null);
        errors.onError(here());
        errors.onError(elsewhere());
        errors.close();
        errors.onError(here());
        errors.onError(new IOException("late"));
        ErrorLogger.flush();

        assertEquals(List.of("no route to 10.0.0.5:7400", "late"), logged);
    }

    @Test
    void shouldReportOrCountEachErrorBeyondTheLimitOfDistinctErrors()
    {
        final AtomicLong nowNs = new AtomicLong();
        Host.CURRENT.set(new Host()
        {
            @Override
            public long nanoTime()
            {
                return nowNs.get();
            }
        });
        final EngineErrors errors = new EngineErrors(buffer, null, error -> logged.add(error.getMessage()), true);
        Host.CURRENT.remove();

        for (int i = 0; i < 1_030; i++)
        {
            nowNs.set(i < 1_027 ? 0 : TimeUnit.SECONDS.toNanos(1));
            errors.onError(new Warning(Warning.Code.NO_CONTACT, "error " + i));
        }
        errors.close();

        assertLinesMatch(
            List.of("Discarded 3 .*", "error 1027", "Discarded 2 .*"), logged.subList(1_024, logged.size()));
    }
}

package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.errors.ErrorLogReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

    private List<String> entries()
    {
        final List<String> entries = new ArrayList<>();
        ErrorLogReader.read(buffer, (count, firstMs, lastMs, text) ->
            entries.add(count + " " + text.lines().findFirst().orElse("")));
        return entries;
    }

    @Test
    void shouldCountTheEpisodesOfAWarningInOneEntry()
    {
        final EngineErrors errors = new EngineErrors(buffer, null, error -> {});
        for (int i = 0; i < 4; i++)
        {
            errors.onError(new Warning(Warning.Code.NO_CONTACT, "alone"));
        }
        errors.onError(new IOException("another"));

        assertEquals(List.of("4 " + Warning.class.getName() + ": alone", "1 java.io.IOException: another"), entries());
        assertEquals(List.of(), logged, "The default logger must not be used if there is a custom handler.");
    }

    @Test
    void shouldLogEveryErrorByDefaultAlsoAfterClosing()
    {
        final EngineErrors errors = new EngineErrors(buffer, null, null);
        errors.onError(new IOException("no route"));
        errors.onError(new IOException("no route"));
        errors.close();
        errors.onError(new IOException("late"));
        ErrorLogger.flush();

        assertEquals(List.of("no route", "no route", "late"), logged);
    }
}

package io.hearsay.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class FileTasksTest
{
    @Test
    void shouldRunAllTasksInOrderIfTheThreadNeverRuns()
    {
        final List<Throwable> errors = new ArrayList<>();
        final List<Integer> finished = new ArrayList<>();
        final List<Integer> submitted = IntStream.range(0, FileTasks.CAPACITY).boxed().toList();
        final FileTasks tasks = new FileTasks(errors::add);
        tasks.start(() -> {});
        tasks.execute(() -> finished.remove(0));
        submitted.forEach(i -> tasks.execute(() -> finished.add(i)));
        assertEquals(FileTasks.CAPACITY - 1, finished.size());

        tasks.stop();
        assertEquals(submitted, finished);
        assertEquals(1, errors.size());
    }
}

package io.hearsay.spring;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("ci")
@Timeout(30)
class LivenessTest
{
    @Test
    void shouldBreakLivenessWhenNodeFails(@TempDir final Path parent) throws Exception
    {
        final CompletableFuture<Thread> engineThread = new CompletableFuture<>();
        final CompletableFuture<Object> reported = new CompletableFuture<>();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext())
        {
            context.registerBean(Hearsay.class, () -> GossipEngine.configure(
                Hearsay.builder().errorHandler(ignore -> {}),
                options -> options.directory(parent.resolve("engine")).bind("127.0.0.1:0").insecure(true)
                .threadFactory(task ->
                {
                    final Thread thread = new Thread(task);
                    engineThread.complete(thread);
                    return thread;
                })).build());
            context.register(HearsayAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class);
            context.refresh();
            context.addApplicationListener(event ->
            {
                if (event instanceof AvailabilityChangeEvent<?> change)
                {
                    reported.complete(change.getState());
                }
            });

            engineThread.get().interrupt();
            assertEquals(LivenessState.BROKEN, reported.get());

            AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
            assertEquals(LivenessState.BROKEN, context.getBean(ApplicationAvailability.class).getLivenessState());
        }
    }
}

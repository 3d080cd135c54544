package io.hearsay.examples.chat;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.Topic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * A chat with rooms and a list of who is online, which runs on any number of instances. It has no login, so a real
 * application would take the user's name from its session.
 */
@SpringBootApplication
@EnableScheduling
@RestController
public class Chat
{
    private static final String ROOM = "/rooms/{room:[a-z0-9-]{1,32}}";

    /** A browser that stops reading misses messages, instead of slowing down their senders. */
    private static final SubscriptionOptions SKIP_WHEN_SLOW = SubscriptionOptions.defaults().skipWhenSlow(true);

    record Line(String user, String text)
    {
    }

    /** The user is null if the connection has ended. */
    record Presence(String connection, String user)
    {
    }

    private final Hearsay node;
    private final Topic<String> status;

    /** Maps "room/connection" to the user's name. Each tab has its own key, so closing it affects no other tab. */
    private final Table<String> online;

    Chat(final Hearsay node)
    {
        this.node = node;
        status = node.topic("status");
        online = node.table("online");
    }

    /** Runs one instance. */
    public static void main(final String[] args)
    {
        SpringApplication.run(Chat.class, args);
    }

    @PostMapping(ROOM + "/messages")
    CompletableFuture<Void> post(@PathVariable final String room, @RequestBody final Line line)
    {
        return messages(room).publish(line).thenApply(receipt -> null); // Responds when all instances have the line.
    }

    @GetMapping(ROOM + "/users")
    Set<String> users(@PathVariable final String room)
    {
        return new TreeSet<>(online.entries(room + "/").values());
    }

    @GetMapping(ROOM + "/events")
    SseEmitter join(@PathVariable final String room, @RequestParam final String user)
    {
        final String key = room + "/" + UUID.randomUUID();
        online.putEphemeral(key, user); // The entry also disappears if this instance crashes.

        // Each browser has its own listeners, so a write that blocks delays no other browser.
        final Browser browser = new Browser();
        browser.add(messages(room).subscribe(
            message -> browser.send("line", message.value()),
            SKIP_WHEN_SLOW.gapHandler(gap -> browser.send("line", new Line("Chat", "You have missed messages.")))));
        browser.add(status.subscribe(message -> browser.send("status", message.value()), SKIP_WHEN_SLOW));
        browser.add(online.watch(
            room + "/", change -> browser.send("presence", new Presence(change.key(), change.newValue()))));
        browser.disconnected.thenRun(() -> online.withdraw(key));
        return browser.events;
    }

    /** Runs on one instance. The status is also the heartbeat, because only a write detects a closed connection. */
    @Scheduled(fixedRate = 2_000)
    void publishStatus()
    {
        if (node.isOldest())
        {
            final int count = Set.copyOf(online.asMap().values()).size();
            status.publish(count + " online in all rooms, counted by instance " + node.self().name());
        }
    }

    private Topic<Line> messages(final String room)
    {
        return node.topic("room." + room, Codec.json(Line.class));
    }

    /** A stream of server-sent events, which closes its subscriptions when a write fails. */
    private static final class Browser
    {
        final SseEmitter events = new SseEmitter(0L); // No timeout.
        final CompletableFuture<Void> disconnected = new CompletableFuture<>();

        void add(final Subscription subscription)
        {
            disconnected.thenRun(subscription::close);
        }

        void send(final String name, final Object data)
        {
            try
            {
                events.send(SseEmitter.event().name(name).data(data));
            }
            catch (final IOException | IllegalStateException ex)
            {
                disconnected.complete(null);
            }
        }
    }
}

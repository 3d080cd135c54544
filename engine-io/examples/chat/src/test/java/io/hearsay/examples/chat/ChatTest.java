package io.hearsay.examples.chat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.examples.chat.Browser.Page;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Chromium;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Uses the chat in a headless browser, and is skipped unless <code>chromium</code> is on the path. The tests share the
 * two processes, so each test has its own room, and the tests that end a process run last.
 */
@Tag("ci")
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChatTest
{
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String USERS = "#users li";
    private static final String LINES = "#lines li";
    private static final StringBuffer LOG = new StringBuffer();

    private static Process launcher;
    private static Browser browser;
    private static Instance a;
    private static Instance b;

    private record Instance(String name, ProcessHandle process, URI url)
    {
        String page(final String room, final String user)
        {
            return url + "?room=" + room + "&user=" + URLEncoder.encode(user, StandardCharsets.UTF_8);
        }

        HttpRequest.Builder request(final String path)
        {
            return HttpRequest.newBuilder(url.resolve(path)).timeout(Duration.ofNanos(Await.TIMEOUT_NS));
        }

        /** Fails unless the status is 200, which for the health endpoint means that the instance is ready. */
        String get(final String path)
        {
            return send(request(path));
        }
    }

    @BeforeAll
    @Timeout(180)
    static void start(@TempDir final Path directory) throws IOException
    {
        final Chromium chromium = Chromium.find();
        final ProcessBuilder command = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp", System.getProperty("java.class.path"), TwoInstances.class.getName(),
            "--management.endpoint.health.show-details=always",
            "--server.tomcat.connection-timeout=10m"); // Tomcat would otherwise end a blocked write after a minute.
        command.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        launcher = command.redirectErrorStream(true).start();
        final CompletableFuture<Void> printed = new CompletableFuture<>();
        new Thread(() -> readOutput(printed)).start();
        browser = new Browser(chromium, directory.resolve("profile"));
        printed.orTimeout(2, TimeUnit.MINUTES).join();
        a = instance("a");
        b = instance("b");
    }

    @AfterEach
    void closePages()
    {
        browser.closePages();
    }

    @AfterAll
    static void stop()
    {
        if (launcher != null)
        {
            launcher.descendants().forEach(ProcessHandle::destroyForcibly);
            launcher.toHandle().destroy();
            launcher.onExit().join();
            System.out.print(LOG);
        }
        if (browser != null)
        {
            browser.close();
        }
    }

    @Test
    @Order(1)
    void shouldDeliverMessagesAsTextToTheSameRoomOnBothInstances()
    {
        final String hostile = "<img src=x>";
        final Page alice = browser.open(a.page("talk", "alice"));
        final Page other = browser.open(b.page("talk", hostile));
        final Page carol = browser.open(b.page("talk-2", "carol"));
        alice.await(USERS, hostile + "\\|alice");
        other.await(USERS, hostile + "\\|alice");
        carol.await(USERS, "carol");

        say(alice, "hello");
        other.await(LINES, "alice: hello");
        say(other, "<b>hi</b>");
        alice.await(LINES, "alice: hello\\|" + hostile + ": <b>hi</b>");
        say(carol, "elsewhere");
        carol.await(LINES, "carol: elsewhere");

        assertEquals("0", alice.run("document.querySelectorAll('img, b').length"));
        assertEquals("[\"carol\"]", a.get("rooms/talk-2/users"));
    }

    @Test
    @Order(2)
    void shouldListUserUntilLastConnectionHasEnded()
    {
        final Page alice = browser.open(a.page("move", "alice"));
        final Page bob = browser.open(a.page("move", "bob"));
        alice.await(USERS, "alice\\|bob");

        bob.navigate(b.page("move", "bob"));
        bob.await(USERS, "alice\\|bob");
        awaitEarlierDisconnections(alice, "move");
        alice.await(USERS, "alice\\|bob");

        for (final Instance instance : List.of(a, b))
        {
            final Page secondTab = browser.open(instance.page("move", "bob"));
            secondTab.await(USERS, "alice\\|bob");
            secondTab.close();
        }
        awaitEarlierDisconnections(alice, "move");
        alice.await(USERS, "alice\\|bob");

        bob.navigate(b.page("move-2", "bob"));
        alice.await(USERS, "alice");
    }

    @Test
    @Order(3)
    void shouldServeOthersAndStayReadyWhileBrowserDoesNotRead() throws IOException
    {
        try (Socket stalled = new Socket())
        {
            stalled.setReceiveBufferSize(4096);
            stalled.setSoTimeout(30_000);
            stalled.connect(new InetSocketAddress(a.url.getHost(), a.url.getPort()));
            stalled.getOutputStream().write(
                "GET /rooms/busy/events?user=stalled HTTP/1.1\r\nHost: localhost\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));
            Await.until(() -> b.get("rooms/busy/users").contains("stalled"), "the connection");

            // This exceeds the socket buffers and the listener's mailbox. Each response confirms the delivery.
            final String line = "{\"user\":\"flood\",\"text\":\"" + "x".repeat(100_000) + "\"}";
            for (int i = 0; i < 400; i++)
            {
                send(b.request("rooms/busy/messages").header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(line)));
            }
            Await.until(() -> a.get("actuator/health").contains("blocked"), "the notice of the blocked listener");

            final Page alice = browser.open(a.page("busy", "alice"));
            final Page bob = browser.open(b.page("busy", "bob"));
            alice.await(USERS, "alice\\|bob\\|stalled");
            bob.await(USERS, "alice\\|bob\\|stalled");
            say(bob, "still here");
            alice.await(LINES, "bob: still here");
            bob.await(LINES, "bob: still here");
            alice.await("#status", "3 online .*");

            assertTrue(a.get("actuator/health").contains("blocked"));
            b.get("actuator/health");

            final BufferedReader events =
                new BufferedReader(new InputStreamReader(stalled.getInputStream(), StandardCharsets.UTF_8));
            Await.until(() -> assertDoesNotThrow(events::readLine).contains("You have missed"), "the gap");
        }
        Await.until(() -> !b.get("rooms/busy/users").contains("stalled"), "the end of the connection");
        assertFalse(LOG.toString().contains("ERROR"), LOG::toString);
    }

    @Test
    @Order(4)
    void shouldRemoveUsersAndTakeOverJobOfKilledInstance()
    {
        final Page alice = browser.open(a.page("crash", "alice"));
        final Page bob = browser.open(b.page("crash", "bob"));
        alice.await("#status", "2 online .*");
        final boolean isAOldest = alice.run("document.querySelector('#status').textContent").endsWith(" a");
        final Instance oldest = isAOldest ? a : b;
        final Instance survivor = isAOldest ? b : a;
        final Page remaining = isAOldest ? bob : alice;
        remaining.await(USERS, "alice\\|bob");

        oldest.process.destroyForcibly();

        remaining.await(USERS, isAOldest ? "bob" : "alice");
        remaining.await("#status", "1 online in all rooms, counted by instance " + survivor.name);
        survivor.get("actuator/health");
    }

    @Test
    @Order(5)
    void shouldStopInstancesWithLauncher()
    {
        launcher.toHandle().destroy();

        Await.until(() -> !launcher.isAlive(), "the launcher to end");
        assertFalse(a.process.isAlive() || b.process.isAlive());
    }

    /** Closes a later connection on each instance, and waits until the observer has seen both end. */
    private static void awaitEarlierDisconnections(final Page observer, final String room)
    {
        final List<Page> markers = List.of(browser.open(a.page(room, "x1")), browser.open(b.page(room, "x2")));
        observer.await(USERS, ".*x1\\|x2");
        markers.forEach(Page::close);
        observer.await(USERS, "[^x]+");
    }

    private static void say(final Page page, final String text)
    {
        page.run("document.forms.post.text.value = '" + text + "'; document.querySelector('#post button').click()");
    }

    /** Returns the body of the response, which must have the status 200. */
    private static String send(final HttpRequest.Builder request)
    {
        final HttpResponse<String> response =
            HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
        assertEquals(200, response.statusCode(), response::body);
        return response.body();
    }

    private static Instance instance(final String name)
    {
        final Matcher line = Pattern.compile("Instance " + name + " \\(process (\\d+)\\): (\\S+)").matcher(LOG);
        assertTrue(line.find(), LOG::toString);
        return new Instance(
            name, ProcessHandle.of(Long.parseLong(line.group(1))).orElseThrow(), URI.create(line.group(2)));
    }

    /** Collects the output of all three processes. The future completes after the addresses, or after a failure. */
    private static void readOutput(final CompletableFuture<Void> printed)
    {
        launcher.inputReader().lines().forEach(line ->
        {
            LOG.append(line).append('\n');
            if (line.contains("Ctrl+C"))
            {
                printed.complete(null);
            }
        });
        printed.complete(null);
    }
}

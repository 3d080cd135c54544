package io.hearsay.examples.chat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Chromium;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** Controls Chromium through its DevTools protocol. */
final class Browser implements AutoCloseable
{
    private static final JsonMapper JSON = new JsonMapper();

    private final Map<Integer, CompletableFuture<JsonNode>> responses = new ConcurrentHashMap<>();
    private final List<Page> pages = new ArrayList<>();
    private final Process process;
    private final WebSocket socket;

    Browser(final Chromium chromium, final Path profile) throws IOException
    {
        final ProcessBuilder command = chromium.command(profile, "--remote-debugging-port=0", "about:blank");
        process = command.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        try
        {
            final Path portFile = profile.resolve("DevToolsActivePort");
            Await.until(() -> portFile.toFile().length() > 0, "Chromium to start");
            final URI address = URI.create("ws://127.0.0.1:" + String.join("", Files.readAllLines(portFile)));
            socket = HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(address, new Receiver()).join();
        }
        catch (final IOException | RuntimeException | AssertionError ex)
        {
            close();
            throw ex;
        }
    }

    Page open(final String url)
    {
        final String target = call(null, "Target.createTarget", Map.of("url", url)).at("/result/targetId").asString();
        final JsonNode response = call(null, "Target.attachToTarget", Map.of("targetId", target, "flatten", true));
        final Page page = new Page(target, response.at("/result/sessionId").asString());
        pages.add(page);
        return page;
    }

    void closePages()
    {
        List.copyOf(pages).forEach(Page::close);
    }

    private JsonNode call(final String session, final String method, final Map<String, Object> parameters)
    {
        final int id = responses.size();
        final CompletableFuture<JsonNode> response = new CompletableFuture<>();
        responses.put(id, response);
        final Map<String, Object> request = new HashMap<>(Map.of("id", id, "method", method));
        request.put("params", parameters);
        if (session != null)
        {
            request.put("sessionId", session);
        }
        socket.sendText(JSON.writeValueAsString(request), true).join();
        return response.orTimeout(Await.TIMEOUT_NS, TimeUnit.NANOSECONDS).join();
    }

    @Override
    public void close()
    {
        final List<ProcessHandle> helpers = process.descendants().toList();
        process.destroy();
        process.onExit().join();
        helpers.forEach(ProcessHandle::destroyForcibly);
    }

    final class Page
    {
        private final String target;
        private final String session;

        private Page(final String target, final String session)
        {
            this.target = target;
            this.session = session;
        }

        /** Returns the value of a script as text. */
        String run(final String script)
        {
            final JsonNode response = evaluate(script);
            assertFalse(response.has("error") || response.path("result").has("exceptionDetails"), response::toString);
            return response.at("/result/result/value").asString("");
        }

        /** Waits until the texts of the selected elements, separated by "|", match a regular expression. */
        void await(final String selector, final String pattern)
        {
            final String script =
                "[...document.querySelectorAll('" + selector + "')].map(e => e.textContent).join('|')";
            final AtomicReference<String> text = new AtomicReference<>();
            try
            {
                // The script fails while the page navigates.
                Await.until(
                    () -> text.updateAndGet(old -> evaluate(script).at("/result/result/value").asString("?"))
                    .matches(pattern), selector + " to match " + pattern);
            }
            catch (final AssertionError ex)
            {
                throw new AssertionError(ex.getMessage() + ", but it is " + text, ex);
            }
        }

        void navigate(final String url)
        {
            call(session, "Page.navigate", Map.of("url", url));
        }

        void close()
        {
            pages.remove(this);
            call(null, "Target.closeTarget", Map.of("targetId", target));
        }

        private JsonNode evaluate(final String script)
        {
            return call(session, "Runtime.evaluate", Map.of("expression", script));
        }
    }

    private final class Receiver implements WebSocket.Listener
    {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(final WebSocket source, final CharSequence fragment, final boolean isLast)
        {
            text.append(fragment);
            if (isLast)
            {
                final JsonNode message = JSON.readTree(text.toString());
                text.setLength(0);
                if (message.has("id"))
                {
                    responses.get(message.get("id").asInt()).complete(message);
                }
            }
            source.request(1);
            return null;
        }
    }
}

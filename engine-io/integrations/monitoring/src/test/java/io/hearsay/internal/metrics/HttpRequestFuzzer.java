package io.hearsay.internal.metrics;

import java.util.List;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.junit.jupiter.params.provider.MethodSource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Fuzzes the parser of HTTP requests, which must not throw. */
class HttpRequestFuzzer
{
    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldParseOrRejectAnyHead(final byte[] input)
    {
        final String head = new String(input, ISO_8859_1);
        final HttpRequest request = HttpRequest.parse(head);

        assertTrue(request == null || head.startsWith(
            request.method() + " " + request.path() + (request.query() == null ? " " : "?" + request.query() + " ")));
    }

    static List<byte[]> seeds()
    {
        return List.of("GET /metrics?name[]=a HTTP/1.1\r\nHost: a\r\nAccept: */*\r\n\r\n".getBytes(ISO_8859_1));
    }
}

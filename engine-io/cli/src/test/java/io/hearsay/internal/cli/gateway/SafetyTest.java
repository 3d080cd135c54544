package io.hearsay.internal.cli.gateway;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.http.HttpHeaders;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

import io.hearsay.Hearsay;
import io.hearsay.internal.cli.gateway.TestGateway.Events;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.TestCa;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.cli.gateway.TestGateway.AUTHORIZATION;
import static io.hearsay.internal.cli.gateway.TestGateway.ORIGIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(60)
class SafetyTest
{
    private static final String LAST_REQUEST =
        "GET /v1/members HTTP/1.1\r\n" + AUTHORIZATION + "Connection: close\r\n\r\n";

    @TempDir
    static Path shared;

    private static Hearsay node;
    private static TestGateway gateway;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws IOException
    {
        node = TestGateway.builder(shared, "a").build().start();
        gateway = new TestGateway(shared, node);
    }

    @AfterAll
    static void stop()
    {
        CloseHelper.closeAll(gateway, node);
    }

    @Test
    void shouldRequireATokenForEveryRouteAndTheWriteTokenForEveryWrite() throws IOException
    {
        for (final Route route : Gateway.routes(node, Map.of(), 0))
        {
            final String method = route.method().name();
            final String path = route.path().substring("/v1".length()).replaceAll("\\{\\w+}", "x");
            assertTrue(gateway.raw(method + " /v1" + path + " HTTP/1.0\r\n\r\n").startsWith("HTTP/1.1 401 "), path);
            for (final String wrong : List.of("Bearer " + TestGateway.TOKEN + "0", "Bearer", TestGateway.TOKEN))
            {
                assertEquals(401, gateway.send(method, path, new byte[0], "Authorization", wrong).statusCode());
            }
            if (!method.equals("GET") && !method.equals("HEAD"))
            {
                assertEquals("403 forbidden",
                    gateway.outcome(method, path, "", "Authorization", "Bearer " + TestGateway.READ_TOKEN));
            }
        }
        assertEquals("200",
            gateway.outcome("GET", "/members", "", "Authorization", "bearer " + TestGateway.READ_TOKEN));
    }

    @Test
    void shouldEndTheStreamsOfAReplacedToken() throws IOException
    {
        try (TestGateway own = new TestGateway(directory, node); Events events = own.stream("GET", "/topics/t", ""))
        {
            events.next("subscribed");
            TestCa.write(directory.resolve("token"), "new-0123456789abcdef\n");

            assertEquals(401, events.next("problem").get("status"));
            assertNull(events.next());
            assertEquals("401 unauthenticated", own.outcome("GET", "/members", ""));
            assertEquals("200", own.outcome("GET", "/members", "", "Authorization", "Bearer new-0123456789abcdef"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /tables/hearsay.rates/k, 400 invalid-request", "GET, /tables/hearsay%2Erates, 400 invalid-request",
        "POST, /topics/hearsay.cache, 400 invalid-request", "GET, /topics/hearsay.cache, 400 invalid-request",
        "GET, /topics?prefix=hearsay., 400 invalid-request", "POST, /endpoints/hearsay.x, 400 invalid-request",
        "POST, /roles/hearsay.x, 400 invalid-request", "GET, /counters/hearsay.x/k?window=1s, 400 invalid-request",
        "PUT, /tables/t/%FF, 400 invalid-request", "PUT, /tables/t/, 400 invalid-request",
        "PUT, /tables/t/k?tll=1s, 400 invalid-request", "PUT, /tables/t/k?ttl=10, 400 invalid-request",
        "PUT, /tables/t/k?ttl=1s&ttl=2s, 400 invalid-request", "PUT, /tables/t/k?ttl=1s&ephemeral, 400 invalid-request",
        "GET, /tables/t?prefix=a&key=b, 400 invalid-request", "GET, /tables/t?watch=no, 400 invalid-request",
        "DELETE, /tables/t, 405 method-not-allowed", "GET, /metrics, 404 not-found"})
    void shouldRefuseReservedNamesAndInvalidRequests(final String method, final String path, final String outcome)
    {
        assertEquals(outcome, gateway.outcome(method, path, ""));
        assertNull(node.table("t").get("k"));
    }

    @Test
    void shouldRefuseConditionalWrite()
    {
        assertEquals("400 invalid-request", gateway.outcome("PUT", "/tables/t/k", "v", "If-None-Match", "*"));
    }

    @Test
    void shouldNeverServeAValueAsHtml()
    {
        gateway.send("PUT", "/tables/pages/index.html", "<html>".getBytes(UTF_8), "Content-Type", "text/html");

        final HttpHeaders headers =
            gateway.send("GET", "/tables/pages/index.html", new byte[0], "Accept", "text/html").headers();

        assertEquals(List.of("application/octet-stream"), headers.allValues("content-type"));
        assertEquals(List.of("nosniff"), headers.allValues("x-content-type-options"));
    }

    @Test
    void shouldSendCorsHeadersOnlyToListedOrigins() throws IOException
    {
        final String preflight = "OPTIONS /v1/members HTTP/1.0\r\nAccess-Control-Request-Method: GET\r\nOrigin: ";
        final String allowed = gateway.raw(preflight + ORIGIN + "\r\n\r\n");
        assertTrue(allowed.startsWith("HTTP/1.1 204 ") && allowed.contains("allow-origin: " + ORIGIN), allowed);
        assertFalse(gateway.raw(preflight + ORIGIN + ".example.org\r\n\r\n").contains("access-control"));
        assertFalse(gateway.raw(LAST_REQUEST).contains("access-control"));
    }

    @Test
    void shouldRefuseOversizedAndMalformedRequestsWithoutWaitingForThem() throws IOException
    {
        final String put = "PUT /v1/tables/t/k HTTP/1.1\r\n" + AUTHORIZATION;
        assertEquals("413", status(put + "Content-Length: 65537\r\nExpect: 100-continue\r\n\r\n"));
        assertEquals("413", status(put + "Transfer-Encoding: chunked\r\n\r\n10001\r\n" + "v".repeat(65_537)));
        assertEquals("414", status("GET /" + "a".repeat(20_000)));
        assertEquals("431", status(put + "X: " + "a".repeat(20_000)));
        assertEquals("400", status(put + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n"));
        assertEquals("400", status(put + "Transfer-Encoding: chunked\r\n\r\nzz\r\n"));
        assertEquals("400", status("GET /v1/tables/t/%zz HTTP/1.1\r\n" + AUTHORIZATION + "\r\n"));
        assertEquals("100", status(put + "Content-Length: 65536\r\nExpect: 100-continue\r\n\r\n"));
        assertEquals("413 body-too-long", gateway.outcome("POST", "/topics/t?batch", "{\"text\":\"\"}".repeat(10_001)));
        assertNull(node.table("t").get("k"));
    }

    @ParameterizedTest
    @CsvSource({"/topics/t", "/endpoints/e"})
    void shouldRefuseBodyAsTooLongIfItFitsOnlyWithoutItsName(final String path)
    {
        assertEquals("413 body-too-long", gateway.outcome("POST", path, "v".repeat(TopicResource.MAX_MESSAGE_LENGTH)));
    }

    private static String status(final String request) throws IOException
    {
        try (Socket socket = gateway.connect(request))
        {
            return new String(socket.getInputStream().readNBytes(12), UTF_8).substring("HTTP/1.1 ".length());
        }
    }

    @Test
    void shouldRespondToPipelinedRequestsInOrder() throws IOException
    {
        final String path = " /v1/tables/pipelined/k HTTP/1.1\r\n" + AUTHORIZATION;
        final String responses = gateway.raw("GET" + path + "\r\nPUT" + path + "Content-Length: 2\r\n\r\nv!GET" + path +
            "\r\nDELETE" + path + "\r\nGET" + path + "\r\n" + LAST_REQUEST);

        assertEquals(List.of("404", "200", "200", "v!", "200", "404", "200"),
            Pattern.compile("(?<=HTTP/1.1 )[0-9]+|v!").matcher(responses).results().map(MatchResult::group).toList());
    }

    @Test
    void shouldRefuseConnectionsBeyondTheLimit() throws IOException
    {
        try (TestGateway small = new TestGateway(TestGateway.options(directory, null, 1, 1 << 20), node, Map.of()))
        {
            try (Events events = small.stream("GET", "/topics/t", ""))
            {
                events.next("subscribed");
                assertEquals("503 overloaded", small.outcome("GET", "/members", ""));
            }
            Await.until(() -> small.outcome("GET", "/members", "").equals("200"), "a free connection");
        }
    }

    @Test
    void shouldServeTlsAndLoadARenewedCertificate() throws IOException, GeneralSecurityException
    {
        final TestCa ca = new TestCa("ca");
        final Path tls = ca.issue("EC", TestCa.START, TestCa.END, "localhost").writeTo(directory.resolve("tls"));
        final KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(ca.pem().getBytes(UTF_8))));
        final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);

        try (TestGateway secure = new TestGateway(TestGateway.options(directory, tls, 100, 1 << 20), node, Map.of()))
        {
            final long first = serialOfResponse(context, secure.port());
            assertFalse(secure.raw(LAST_REQUEST).contains("HTTP"));

            final TestCa.Issued renewed = ca.issue("EC", TestCa.START, TestCa.END, "localhost");
            assertTrue(renewed.serial() != first);
            renewed.writeTo(tls);
            Await.until(() -> serialOfResponse(context, secure.port()) == renewed.serial(), "the new certificate");
        }
    }

    private static long serialOfResponse(final SSLContext context, final int port)
    {
        try (SSLSocket socket = (SSLSocket)context.getSocketFactory().createSocket("127.0.0.1", port))
        {
            socket.getOutputStream().write(LAST_REQUEST.getBytes(UTF_8));
            assertTrue(new String(socket.getInputStream().readAllBytes(), UTF_8).startsWith("HTTP/1.1 200 "));
            return ((X509Certificate)socket.getSession().getPeerCertificates()[0]).getSerialNumber().longValue();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}

package io.hearsay.internal.metrics;

import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.util.Map;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/** The last response on an HTTP connection. The headers must not include the content length. */
record HttpResponse(int code, Map<String, String> headers, byte[] body)
{
    static HttpResponse of(final int code, final String type, final String text)
    {
        return new HttpResponse(
            code, Map.of("Content-Type", type + "; charset=utf-8", "Cache-Control", "no-store"), text.getBytes(UTF_8));
    }

    static HttpResponse text(final int code, final String text)
    {
        return of(code, "text/plain", text);
    }

    ByteBuffer encode(final boolean includesBody)
    {
        final StringBuilder head = new StringBuilder("HTTP/1.1 " + code + " " + reason() + "\r\n");
        headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        head.append("Content-Length: ").append(body.length).append("\r\nConnection: close\r\n\r\n");
        final int bodyLength = includesBody ? body.length : 0;
        return ByteBuffer.allocate(head.length() + bodyLength)
            .put(head.toString().getBytes(ISO_8859_1)).put(body, 0, bodyLength).flip();
    }

    private String reason()
    {
        return switch (code)
        {
            case HttpURLConnection.HTTP_OK -> "OK";
            case HttpURLConnection.HTTP_BAD_REQUEST -> "Bad Request";
            case HttpURLConnection.HTTP_FORBIDDEN -> "Forbidden";
            case HttpURLConnection.HTTP_NOT_FOUND -> "Not Found";
            case HttpURLConnection.HTTP_UNAVAILABLE -> "Service Unavailable";
            default -> "Error";
        };
    }
}

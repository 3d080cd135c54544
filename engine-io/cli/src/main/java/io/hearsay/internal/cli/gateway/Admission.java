package io.hearsay.internal.cli.gateway;

import java.util.Set;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides from the head of a request whether the gateway reads its body and handles it. Thread-safe. */
@NullMarked
final class Admission
{
    /** The limit in bytes of the request line, and also of all headers together. */
    static final int MAX_HEAD_LENGTH = 16 * 1_024;

    private static final String BEARER = "Bearer ";

    private final Router router;
    private final Tokens tokens;
    private final Set<String> origins;

    Admission(final Router router, final Tokens tokens, final Set<String> origins)
    {
        this.router = router;
        this.tokens = tokens;
        this.origins = origins;
    }

    /** Returns the admitted request, or null after responding to a CORS preflight. Throws a {@link Problem}. */
    @Nullable Request admit(final Exchange exchange)
    {
        final HttpRequest head = exchange.head();
        if (head.decoderResult().isFailure())
        {
            exchange.disableKeepAlive();
            throw malformed(head.decoderResult().cause());
        }
        if (allowOrigin(exchange) && head.method().equals(HttpMethod.OPTIONS))
        {
            exchange.headers()
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "GET, HEAD, PUT, POST, DELETE")
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "authorization, *")
                .set(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, "600");
            exchange.respond(HttpResponseStatus.NO_CONTENT, Exchange.BYTES, new byte[0]);
            return null;
        }

        final Tokens.Access access = authenticate(head.headers());
        final Request request = router.resolve(head);
        authorize(access, request.route());
        requireLength(HttpUtil.getContentLength(head, 0L), request.route());
        if (!request.route().isReadOnly())
        {
            requireUnconditional(head.headers());
        }
        return request;
    }

    /** Throws a {@link Problem} if the token of an open request has been revoked. */
    void recheck(final Request request)
    {
        authorize(authenticate(request.headers()), request.route());
    }

    static void requireLength(final long bodyLength, final Route route)
    {
        if (bodyLength > route.maxBodyLength())
        {
            throw new Problem(Problem.Type.BODY_TOO_LONG, route.maxBodyLength() == 0 ? "This operation has no body." :
                "The body of this operation may have at most " + route.maxBodyLength() + " bytes.");
        }
    }

    static Problem malformed(final Throwable cause)
    {
        final String limit = "The limit is " + MAX_HEAD_LENGTH + " bytes.";
        return switch (cause)
        {
            case TooLongHttpLineException _ -> new Problem(Problem.Type.URI_TOO_LONG, limit);
            case TooLongHttpHeaderException _ -> new Problem(Problem.Type.HEADERS_TOO_LONG, limit);
            // The message of the cause could quote a token.
            default -> Problem.invalid("The request is not valid HTTP/1.1.");
        };
    }

    private boolean allowOrigin(final Exchange exchange)
    {
        final String origin = origins.isEmpty() ? null : exchange.head().headers().get(HttpHeaderNames.ORIGIN);
        if (origin == null || !origins.contains(origin))
        {
            return false;
        }

        exchange.headers()
            .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
            .set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, "*")
            .set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
        return true;
    }

    private Tokens.Access authenticate(final HttpHeaders headers)
    {
        final String header = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        final boolean isBearer = header.regionMatches(true, 0, BEARER, 0, BEARER.length());
        final Tokens.Access access =
            isBearer ? tokens.access(header.substring(BEARER.length()).strip()) : Tokens.Access.NONE;
        if (access == Tokens.Access.NONE)
        {
            throw new Problem(Problem.Type.UNAUTHENTICATED, isBearer ?
                "The token is not in the gateway's token files." : "Send the header \"Authorization: Bearer TOKEN\".")
                .withHeader("www-authenticate", "Bearer");
        }
        return access;
    }

    private static void authorize(final Tokens.Access access, final Route route)
    {
        if (access != Tokens.Access.WRITE && !route.isReadOnly())
        {
            throw new Problem(Problem.Type.FORBIDDEN, "The token is read-only, so it allows only GET and HEAD.");
        }
    }

    /** Ignoring these headers would overwrite data that the client means to keep. */
    private static void requireUnconditional(final HttpHeaders headers)
    {
        if (headers.contains(HttpHeaderNames.IF_MATCH) || headers.contains(HttpHeaderNames.IF_NONE_MATCH) ||
            headers.contains(HttpHeaderNames.CONTENT_RANGE))
        {
            throw Problem.invalid("A write always replaces the whole value, so it cannot have the headers If-Match, " +
                "If-None-Match or Content-Range.");
        }
    }
}

package io.hearsay.internal.cli.gateway;

import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.hearsay.BackPressureException;
import io.hearsay.MemberUnreachableException;
import io.hearsay.NoResponderException;
import io.hearsay.NodeClosedException;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.NotSyncedException;
import io.hearsay.RemoteFailureException;
import io.hearsay.TableFullException;
import io.hearsay.internal.cli.json.JsonLineReader.InvalidLineException;
import io.hearsay.internal.cli.json.JsonLines;
import org.jspecify.annotations.NullMarked;

/** The failure of a request, as a problem detail of RFC 9457. */
@NullMarked
final class Problem extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final Type type;
    private final transient Map<String, Object> fields = new LinkedHashMap<>();
    private final transient Map<String, String> headers = new LinkedHashMap<>();

    /** The kinds of problems. Clients depend on their names. */
    enum Type
    {
        INVALID_REQUEST(400, "The request is invalid"),
        UNAUTHENTICATED(401, "A valid bearer token is required"),
        FORBIDDEN(403, "The operation is not allowed"),
        NOT_FOUND(404, "The resource does not exist"),
        METHOD_NOT_ALLOWED(405, "The method is not supported"),
        REQUEST_TIMEOUT(408, "The request did not arrive in time"),
        VERSION_CHANGED(412, "The file has another version"),
        BODY_TOO_LONG(413, "The body is too long"),
        URI_TOO_LONG(414, "The request line is too long"),
        INVALID_RANGE(416, "The range is outside the file"),
        BACK_PRESSURE(429, "The cluster cannot keep up"),
        HEADERS_TOO_LONG(431, "The headers are too long"),
        INTERNAL_ERROR(500, "The gateway has failed"),
        REMOTE_FAILURE(502, "The endpoint has failed"),
        MEMBER_UNREACHABLE(502, "The member is unreachable"),
        NOT_SYNCED(503, "The node may be missing data"),
        NO_RESPONDER(503, "No member has accepted the request"),
        OVERLOADED(503, "The gateway has reached a limit"),
        CLOSED(503, "The gateway is stopping"),
        NOT_CONFIRMED(504, "The write was not confirmed"),
        RESPONSE_TIMEOUT(504, "The endpoint did not respond in time"),
        TABLE_FULL(507, "The table is full"),
        STORAGE_FAILURE(507, "The file could not be stored");

        final int status;
        private final String title;

        Type(final int status, final String title)
        {
            this.status = status;
            this.title = title;
        }

        String uri()
        {
            return "urn:hearsay:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    Problem(final Type type, final String detail)
    {
        super(detail, null, false, false);
        this.type = type;
        fields.put("type", type.uri());
        fields.put("title", type.title);
        fields.put("status", type.status);
        fields.put("detail", detail);
        if (type.status == 429 || type.status == 503)
        {
            headers.put("retry-after", "1");
        }
    }

    static Problem invalid(final String detail)
    {
        return new Problem(Type.INVALID_REQUEST, detail);
    }

    /** Publishes a message or sends a request. The node rejects the arguments of these only for their length. */
    static <T> T translateTooLong(final Supplier<T> send)
    {
        try
        {
            return send.get();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new Problem(Type.BODY_TOO_LONG, String.valueOf(ex.getMessage()));
        }
    }

    /** Translates a failure of the node or of a resource. */
    static Problem of(final Throwable failure)
    {
        if (failure instanceof Problem problem)
        {
            return problem;
        }
        if (failure instanceof CompletionException && failure.getCause() != null)
        {
            return of(failure.getCause());
        }

        final Type type = switch (failure)
        {
            case IllegalArgumentException _, InvalidLineException _ -> Type.INVALID_REQUEST;
            case NotAuthorizedException _ -> Type.FORBIDDEN;
            case BackPressureException _ -> Type.BACK_PRESSURE;
            case RemoteFailureException _ -> Type.REMOTE_FAILURE;
            case MemberUnreachableException _ -> Type.MEMBER_UNREACHABLE;
            case NotSyncedException _ -> Type.NOT_SYNCED;
            case NoResponderException _ -> Type.NO_RESPONDER;
            case NodeClosedException _ -> Type.CLOSED;
            case NotConfirmedException _ -> Type.NOT_CONFIRMED;
            case TimeoutException _ -> Type.RESPONSE_TIMEOUT;
            case TableFullException _ -> Type.TABLE_FULL;
            case UncheckedIOException _ -> Type.STORAGE_FAILURE;
            default -> Type.INTERNAL_ERROR;
        };
        final String message = failure.getMessage();
        return new Problem(type, message == null ? failure.toString() : message);
    }

    Type type()
    {
        return type;
    }

    /** Adds an extension member to the body. */
    Problem withField(final String name, final Object value)
    {
        fields.put(name, value);
        return this;
    }

    /** Adds a header to the response. */
    Problem withHeader(final String name, final String value)
    {
        headers.put(name, value);
        return this;
    }

    Map<String, String> headers()
    {
        return headers;
    }

    String json()
    {
        return JsonLines.object(fields);
    }
}

package io.hearsay.internal.cli.gateway;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.OpenFile;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends one version of a file as fast as the client reads it, with the conditions and ranges of RFC 9110. If the file
 * turns out to be damaged, the connection closes before the announced length.
 */
@NullMarked
final class Download
{
    private static final int PART_LENGTH = 256 * 1_024;

    /** The RFC allows a server to ignore any other range, such as a list, and to send the whole file. */
    private static final Pattern RANGE = Pattern.compile("(?i)bytes=(?:([0-9]+)-([0-9]*)|-([0-9]+))");

    private final Exchange exchange;
    private final InputStream contents;
    private long remainingLength;
    private boolean isReading;

    private record Range(long offset, long length)
    {
    }

    private Download(final Exchange exchange, final InputStream contents, final long length)
    {
        this.exchange = exchange;
        this.contents = contents;
        remainingLength = length;
    }

    /** Responds to a GET or HEAD request, and closes the file afterward. */
    static void start(final OpenFile file, final Request request, final Exchange exchange)
    {
        exchange.onEnd(() -> Exchange.WORKERS.execute(file::close));
        final String tag = '"' + file.version() + '"';
        final HttpHeaders conditions = request.headers();
        exchange.headers().set(HttpHeaderNames.ETAG, tag).set(HttpHeaderNames.ACCEPT_RANGES, HttpHeaderValues.BYTES);
        if (!contains(conditions.get(HttpHeaderNames.IF_MATCH, "*"), tag))
        {
            throw new Problem(Problem.Type.VERSION_CHANGED, "The file now has the version " + file.version() + ".");
        }

        final boolean isUnchanged = contains(conditions.get(HttpHeaderNames.IF_NONE_MATCH, "").replace("W/", ""), tag);
        if (isUnchanged || request.route().method().equals(HttpMethod.HEAD))
        {
            exchange.headers().set(HttpHeaderNames.CONTENT_LENGTH, file.length());
            exchange.start(isUnchanged ? HttpResponseStatus.NOT_MODIFIED : HttpResponseStatus.OK, Exchange.BYTES);
            exchange.finish();
            return;
        }

        final boolean isSameVersion = conditions.get(HttpHeaderNames.IF_RANGE, tag).equals(tag);
        final Range part = isSameVersion ? range(conditions.get(HttpHeaderNames.RANGE, ""), file.length()) : null;
        final Range range = part == null ? new Range(0, file.length()) : part;
        final Download download = new Download(exchange, file.stream(range.offset), range.length);
        if (part != null)
        {
            exchange.headers().set(HttpHeaderNames.CONTENT_RANGE,
                "bytes " + part.offset + "-" + (part.offset + part.length - 1) + "/" + file.length());
        }
        exchange.headers().set(HttpHeaderNames.CONTENT_LENGTH, range.length);
        exchange.start(part == null ? HttpResponseStatus.OK : HttpResponseStatus.PARTIAL_CONTENT, Exchange.BYTES);
        exchange.onWritable(download::proceed);
        download.proceed();
    }

    private static boolean contains(final String tags, final String tag)
    {
        return Arrays.stream(tags.split(",")).map(String::strip).anyMatch(item -> item.equals(tag) || item.equals("*"));
    }

    private static @Nullable Range range(final String header, final long fileLength)
    {
        final Matcher matcher = RANGE.matcher(header);
        if (!matcher.matches())
        {
            return null;
        }

        final long offset;
        long end = fileLength;
        if (matcher.group(3) != null)
        {
            offset = fileLength - atMost(matcher.group(3), fileLength);
        }
        else
        {
            offset = atMost(matcher.group(1), fileLength);
            if (!matcher.group(2).isEmpty())
            {
                end = atMost(matcher.group(2), fileLength - 1) + 1;
            }
        }
        if (offset >= end)
        {
            throw new Problem(Problem.Type.INVALID_RANGE, "The file has " + fileLength + " bytes.")
                .withHeader("content-range", "bytes */" + fileLength);
        }
        return new Range(offset, end - offset);
    }

    private static long atMost(final String digits, final long limit)
    {
        return new BigInteger(digits).min(BigInteger.valueOf(limit)).longValue();
    }

    private void proceed()
    {
        if (isReading || !exchange.isWritable())
        {
            return;
        }

        if (remainingLength == 0)
        {
            exchange.finish();
        }
        else
        {
            isReading = true;
            final int length = (int)Math.min(PART_LENGTH, remainingLength);
            exchange.await(Exchange.WORKERS, () -> CompletableFuture.completedFuture(read(length)), this::onRead);
        }
    }

    private byte[] read(final int length) throws IOException
    {
        final byte[] bytes = new byte[length];
        if (contents.readNBytes(bytes, 0, length) < length)
        {
            throw new EOFException("A stored file is shorter than its manifest states.");
        }
        return bytes;
    }

    private void onRead(final byte[] bytes)
    {
        isReading = false;
        remainingLength -= bytes.length;
        exchange.write(bytes);
        proceed();
    }
}

package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;

import io.hearsay.internal.crypto.certificate.CertificateFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.NullMarked;

/** The gateway's TLS certificate, which is replaced when its files change. Any thread may create a handler. */
@NullMarked
final class ServerCertificate
{
    private final CertificateFiles files;
    private List<X509Certificate> chain;
    private volatile SslContext context;
    private int failureCount;

    ServerCertificate(final Path directory) throws IOException
    {
        files = new CertificateFiles(directory);
        chain = files.readChain();
        context = load(files, chain);
    }

    private static SslContext load(final CertificateFiles files, final List<X509Certificate> chain) throws IOException
    {
        return SslContextBuilder.forServer(files.readKey(chain.getFirst()), chain).sslProvider(SslProvider.JDK).build();
    }

    SslHandler newHandler(final ByteBufAllocator allocator)
    {
        return context.newHandler(allocator);
    }

    /** Loads a renewed certificate. Only one thread may call this method. */
    void poll(final Consumer<Throwable> errorHandler)
    {
        try
        {
            final List<X509Certificate> current = files.readChain();
            if (!current.equals(chain))
            {
                context = load(files, current);
                chain = current;
            }
            failureCount = 0;
        }
        catch (final IOException ex)
        {
            if (++failureCount == 2) // The first failure is normal, because the two files do not change together.
            {
                errorHandler.accept(
                    new IOException("The gateway keeps its previous TLS certificate. " + ex.getMessage(), ex));
            }
        }
    }
}

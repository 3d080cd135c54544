package io.hearsay.perf.files;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;

import io.hearsay.perf.rig.ChildJvm;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.ObjectStore;
import io.nats.client.Options;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StorageType;
import org.jspecify.annotations.NullMarked;

/** A child process with a client of a NATS object store, which has file storage and otherwise default options. */
@NullMarked
public final class NatsHolder
{
    private NatsHolder()
    {
    }

    /** The arguments are the server's address, and the file into which the object is fetched. */
    @SuppressWarnings("try") // The connection may throw an InterruptedException when it closes.
    public static void main(final String[] args) throws IOException, InterruptedException, JetStreamApiException
    {
        try (Connection connection = Nats.connectReconnectOnConnect(new Options.Builder().server("nats://" + args[0])
            .reconnectWait(Duration.ofMillis(10)).maxReconnects(-1).errorListener(new ErrorListener() {}).build()))
        {
            connection.objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("bench").storageType(StorageType.File).build());
            final ObjectStore store = connection.objectStore("bench");
            ChildJvm.serve(request ->
            {
                try
                {
                    respond(store, request.split(" ", 2), Path.of(args[1]));
                    return "";
                }
                catch (final IOException | JetStreamApiException | NoSuchAlgorithmException | InterruptedException ex)
                {
                    throw new IllegalStateException(ex);
                }
            });
        }
    }

    private static void respond(final ObjectStore store, final String[] words, final Path target)
        throws IOException, JetStreamApiException, NoSuchAlgorithmException, InterruptedException
    {
        switch (words[0])
        {
            case "put" ->
            {
                try (InputStream source = Files.newInputStream(Path.of(words[1])))
                {
                    store.put("file", source);
                }
            }
            case "get" ->
            {
                try (FileOutputStream out = new FileOutputStream(target.toFile()))
                {
                    store.get("file", out);
                    out.getFD().sync();
                }
            }
            case "remove" -> store.delete("file");
            case "delete" -> Files.delete(target);
            default -> throw new IllegalArgumentException("Unknown request: " + words[0]);
        }
    }
}

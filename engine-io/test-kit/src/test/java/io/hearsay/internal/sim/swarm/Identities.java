package io.hearsay.internal.sim.swarm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.crypto.identity.Identity;
import io.hearsay.internal.crypto.identity.MacVector;
import io.hearsay.internal.crypto.identity.OperatorKey;
import io.hearsay.internal.crypto.identity.TrustFile;
import io.hearsay.internal.crypto.identity.TrustList;
import io.hearsay.internal.sim.Simulation;

/** The identity files and the signed trust list of a simulated cluster. */
final class Identities
{
    private final Simulation simulation;
    private final List<Path> identityFiles = new ArrayList<>();
    private final OperatorKey operator;
    private TrustList list;

    Identities(final Simulation simulation, final int count)
    {
        this.simulation = simulation;
        try
        {
            operator = OperatorKey.read(simulation.newKeyFile("operator.key"));
            list = TrustList.create(operator);
            for (int i = 0; i < count; i++)
            {
                addIdentity();
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Writes the current trust list for a node and returns the node's options. */
    Map<String, String> optionsOf(final int slot)
    {
        final Path trustFile = simulation.directory().resolve("trust-" + slot);
        try
        {
            TrustFile.write(trustFile, list);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        return Map.of(
            EngineProperty.IDENTITY.key(), identityFiles.get(slot).toString(),
            EngineProperty.TRUST.key(), trustFile.toString());
    }

    /**
     * Adds an unused identity to the trust list and revokes it. The next node that starts distributes the new list,
     * which makes all nodes rotate their sender keys.
     */
    void revokeSpare()
    {
        try
        {
            if (identityFiles.size() < MacVector.MAX_MEMBERS)
            {
                final String name = addIdentity();
                list = list.remove(name, operator);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private String addIdentity() throws IOException
    {
        final String name = "identity-" + identityFiles.size();
        final Path file = simulation.newKeyFile(name);
        identityFiles.add(file);
        try (Identity identity = Identity.read(file))
        {
            list = list.add(name, identity.publicKey(), operator);
        }
        return name;
    }
}

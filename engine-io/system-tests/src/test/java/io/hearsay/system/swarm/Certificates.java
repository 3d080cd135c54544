package io.hearsay.system.swarm;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.testing.TestCa;

/** The CA of a simulated cluster, and the certificate directory of each slot. */
final class Certificates
{
    private static final String PREFIX = "spiffe://swarm/slot-";

    private final TestCa ca = new TestCa("swarm");
    private final List<TestCa.Issued> revoked = new ArrayList<>();
    private final Path directory;
    private boolean isIdentityShared;
    private int slotWithoutRules = -1;

    Certificates(final Path directory)
    {
        this.directory = directory;
    }

    /** Issues a new certificate, and returns the options for a process that starts in the slot. */
    Map<String, String> issue(final int slot)
    {
        final Map<String, String> options = new HashMap<>(Map.of(
            EngineProperty.CERTIFICATES.key(), renew(slot).toString(),
            EngineProperty.ALLOWED_IDENTITIES.key(), isIdentityShared ? "" : PREFIX + "*"));
        if (slotWithoutRules >= 0 && slot != slotWithoutRules)
        {
            options.put(EngineProperty.AUTHORIZATION_FILE.key(), directory.resolve("rules").toString());
        }
        return options;
    }

    /** Gives all slots the same identity, so that broadcasts are not signed. */
    void shareIdentity()
    {
        isIdentityShared = true;
    }

    /** Gives all slots but one the rules that allow exactly the ordinary workload. */
    void useRulesExceptIn(final int slot)
    {
        slotWithoutRules = slot;
        TestCa.write(directory.resolve("rules"), """
            ** publish events bulk commands documents feed
            ** serve *
            ** invalidate cache
            ** write-tables
            """);
    }

    /** Replaces a slot's certificate, which a running process reloads. */
    Path renew(final int slot)
    {
        return ca.issue(PREFIX + (isIdentityShared ? 0 : slot)).writeTo(directory.resolve("tls-" + slot), ca);
    }

    /** Installs a newer CRL in one slot. It revokes an unused certificate, which makes all nodes replace their keys. */
    void revokeSpare(final int slot)
    {
        revoked.add(ca.issue(PREFIX + "spare"));
        TestCa.write(
            directory.resolve("tls-" + slot).resolve("ca.crl"),
            ca.crl(revoked.size(), revoked.toArray(TestCa.Issued[]::new)));
    }
}

package io.hearsay;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.Passphrase;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.keys.InitialKeys;
import io.hearsay.internal.keys.KeySource;
import io.hearsay.internal.keys.NodeCredentials;

/** Source of a node's key, exactly one. A passphrase is overwritten as soon as the key is derived. */
final class ClusterSecret
{
    /** All keys are accepted; the first one is used for sending. */
    List<Path> keyFiles = List.of();
    Path passphraseFile;
    char[] passphrase;
    boolean isInsecure;
    /** Null if whoever has the key is trusted. */
    NodeCredentials credentials;
    private final Map<KeySource, Integer> sources = new LinkedHashMap<>();

    /** Makes a key file the only source. */
    void replaceWith(final Path keyFile)
    {
        keyFiles = List.of(keyFile);
        passphraseFile = null;
        passphrase = null;
        isInsecure = false;
    }

    /** Number of sources that were set; it must be 1. */
    int count()
    {
        return (keyFiles.isEmpty() ? 0 : 1) + (passphraseFile == null ? 0 : 1) + (passphrase == null ? 0 : 1) +
            (isInsecure ? 1 : 0);
    }

    /** Check that source and algorithms go together; an IllegalArgumentException names the remedy. */
    void validate(final Algorithm algorithm, final Set<Algorithm> accepted)
    {
        if (count() == 0)
        {
            throw new IllegalArgumentException("no key: give the cluster's key file (--key-file, " +
                EngineProperty.KEY_FILE.key() + "; 'keygen FILE' makes one) or passphrase (--passphrase-file, " +
                EngineProperty.PASSPHRASE_FILE.key() + "), or say that everything is to be sent in clear text " +
                "(--insecure, " + EngineProperty.INSECURE.key() + "=true)");
        }
        if (count() > 1)
        {
            throw new IllegalArgumentException(
                "give exactly one of key file, passphrase, passphrase file and insecure");
        }
        if (!algorithm.isKeyed() && !isInsecure)
        {
            throw new IllegalArgumentException(EngineProperty.ALGORITHM.key() + "=" + algorithm.label() +
                " uses no key, but one is given: leave out the key and say insecure, or choose another algorithm");
        }
        if (algorithm.isKeyed() && isInsecure)
        {
            throw new IllegalArgumentException(EngineProperty.ALGORITHM.key() + "=" + algorithm.label() +
                " needs a key, but insecure says that there is none: leave out one of the two");
        }
        if (keyFiles.size() > Keyring.MAX_KEYS)
        {
            throw new IllegalArgumentException(EngineProperty.KEY_FILE.key() + " names " + keyFiles.size() +
                " files, allowed are 1 … " + Keyring.MAX_KEYS);
        }
        if (accepted.contains(Algorithm.NONE) || isInsecure && !accepted.isEmpty())
        {
            throw new IllegalArgumentException(EngineProperty.ACCEPTED_ALGORITHMS.key() + "=" + labels(accepted) +
                ": clear text cannot be combined with another algorithm: anybody could send in it; allowed are " +
                labels(isInsecure ? Set.of() : EnumSet.complementOf(EnumSet.of(Algorithm.NONE))));
        }
    }

    private static String labels(final Set<Algorithm> algorithms)
    {
        return algorithms.isEmpty() ?
            "none" : algorithms.stream().map(Algorithm::label).collect(Collectors.joining(","));
    }

    /** Build the protection of packets. With a key it sends in <code>algorithm</code> and also accepts the others. */
    Keyring protection(
        final Algorithm algorithm, final Set<Algorithm> accepted, final String clusterName, final Settings settings)
    {
        final ClusterProtection protection =
            new ClusterProtection().algorithm(algorithm).clusterName(clusterName).settings(settings);
        if (credentials != null)
        {
            protection.senderKeys(new SecureRandom(), credentials::senderKeys);
        }
        if (isInsecure)
        {
            return protection.build();
        }

        final List<ClusterKey> keys = new ArrayList<>();
        try
        {
            readKeys(keys, clusterName);
            return protection.accept(accepted.toArray(new Algorithm[0]))
                .key(keys.get(0))
                .acceptKeys(keys.subList(1, keys.size()).toArray(new ClusterKey[0]))
                .build();
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException(KeySource.describe(ex), ex);
        }
        finally
        {
            keys.forEach(ClusterKey::close);
        }
    }

    /** Files and ids of the keys; empty before {@link #protection}. */
    InitialKeys origin(final String clusterName)
    {
        return new InitialKeys(clusterName, sources);
    }

    private void readKeys(final List<ClusterKey> keys, final String clusterName) throws IOException
    {
        if (passphrase != null)
        {
            try
            {
                keys.add(Passphrase.deriveKey(passphrase, clusterName));
            }
            finally
            {
                Arrays.fill(passphrase, '\0');
            }
        }
        if (passphraseFile != null)
        {
            read(KeySource.passphraseFile(passphraseFile), keys, clusterName);
        }
        for (final Path file : keyFiles)
        {
            read(KeySource.keyFile(file), keys, clusterName);
        }
    }

    private void read(final KeySource source, final List<ClusterKey> keys, final String clusterName)
        throws IOException
    {
        final ClusterKey key = source.read(clusterName);
        keys.add(key);
        sources.put(source, key.id());
    }
}

package io.hearsay.internal.launch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.Passphrase;
import io.hearsay.internal.crypto.keys.PassphraseStrength;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.keys.KeyFiles;
import io.hearsay.internal.keys.KeySource;
import io.hearsay.internal.keys.NodeCredentials;

/**
 * Holds the configured source of the cluster key: a key, key files, a passphrase, a passphrase file or insecure mode. A
 * key or passphrase is overwritten as soon as the keyring has been built.
 */
final class ClusterSecret
{
    /**
     * The files that contain the cluster keys. This node encrypts outgoing packets with the first key, and accepts
     * incoming packets encrypted with any of the keys.
     */
    List<Path> keyFiles = List.of();
    ClusterKey key;
    Path passphraseFile;
    char[] passphrase;
    boolean isInsecure;
    /** Is true if nodes are authenticated by certificates, which makes the cluster key optional. */
    boolean hasCertificates;
    private KeyFiles files;

    /** Replaces all configured key sources with the given key file. */
    void replaceWith(final Path keyFile)
    {
        clear();
        keyFiles = List.of(keyFile);
    }

    void clear()
    {
        keyFiles = List.of();
        key = null;
        passphraseFile = null;
        passphrase = null;
        isInsecure = false;
    }

    /** Returns the number of configured key sources. A valid configuration has at most one source. */
    int count()
    {
        return (keyFiles.isEmpty() ? 0 : 1) + (passphraseFile == null ? 0 : 1) + (passphrase == null ? 0 : 1) +
            (key == null ? 0 : 1) + (isInsecure ? 1 : 0);
    }

    /** Throws an {@link IllegalArgumentException} if the key source is missing or conflicts with other options. */
    void validate(final Algorithm algorithm, final Set<Algorithm> accepted)
    {
        if (hasCertificates && isInsecure)
        {
            throw new IllegalArgumentException(
                "Options " + EngineProperty.CERTIFICATES.key() + " and " + EngineProperty.INSECURE.key() +
                " exclude each other. Remove one of them.");
        }
        if (count() == 0 && !hasCertificates)
        {
            throw new IllegalArgumentException(
                "No cluster key is configured. Provide a key file (--key-file, " + EngineProperty.KEY_FILE.key() +
                "; create it with 'keygen FILE'), a passphrase (--passphrase-file, " +
                EngineProperty.PASSPHRASE_FILE.key() + ") or certificates (--certificates, " +
                EngineProperty.CERTIFICATES.key() + "), or disable encryption (--insecure, " +
                EngineProperty.INSECURE.key() + "=true).");
        }
        if (count() > 1)
        {
            throw new IllegalArgumentException(
                "Several key sources are configured. Set exactly one of key, keyFile, passphrase, passphraseFile " +
                "and insecure.");
        }
        if (!algorithm.isKeyed() && !isInsecure)
        {
            throw new IllegalArgumentException("Option " + EngineProperty.ALGORITHM.key() + "=" + algorithm.label() +
                " uses no key, but a key is configured. Replace the key with insecure, or choose another algorithm.");
        }
        if (algorithm.isKeyed() && isInsecure)
        {
            throw new IllegalArgumentException("Option " + EngineProperty.ALGORITHM.key() + "=" + algorithm.label() +
                " requires a key, but insecure is set. Remove one of the two options.");
        }
        if (keyFiles.size() > Keyring.MAX_KEYS)
        {
            throw new IllegalArgumentException("Option " + EngineProperty.KEY_FILE.key() + " lists " + keyFiles.size() +
                " files, but at most " + Keyring.MAX_KEYS + " are allowed. Remove the unused keys.");
        }
        if (accepted.contains(Algorithm.NONE) || isInsecure && !accepted.isEmpty())
        {
            throw new IllegalArgumentException(
                "Option " + EngineProperty.ACCEPTED_ALGORITHMS.key() + "=" + labels(accepted) +
                " mixes plaintext with another algorithm, which would allow forged packets. " +
                (isInsecure ? "Remove this option, or replace insecure with a cluster key." :
                "Allowed values: " + labels(EnumSet.complementOf(EnumSet.of(Algorithm.NONE)))));
        }
    }

    private static String labels(final Set<Algorithm> algorithms)
    {
        return algorithms.stream().map(Algorithm::label).collect(Collectors.joining(","));
    }

    /** Loads the keys and builds the keyring. The credentials are null if this node has no certificate. */
    Keyring protection(
        final Algorithm algorithm,
        final Set<Algorithm> accepted,
        final String clusterName,
        final Settings settings,
        final NodeCredentials credentials)
    {
        files = new KeyFiles(
            passphraseFile != null ?
                List.of(KeySource.passphraseFile(passphraseFile)) : keyFiles.stream().map(KeySource::keyFile).toList(),
            clusterName);
        final ClusterProtection protection =
            new ClusterProtection().algorithm(algorithm).clusterName(clusterName).settings(settings);
        if (credentials != null)
        {
            protection.credentials(credentials::newCredentials);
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
                .key(keys.isEmpty() ? null : keys.get(0))
                .acceptKeys(keys.stream().skip(1).toArray(ClusterKey[]::new))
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

    /** Returns the files from which {@link #protection} has loaded the keys. */
    KeyFiles files()
    {
        return files;
    }

    private void readKeys(final List<ClusterKey> keys, final String clusterName) throws IOException
    {
        if (key != null)
        {
            keys.add(key.forCluster(clusterName));
            key.close();
        }
        if (passphrase != null)
        {
            try
            {
                Passphrase.validate(passphrase);
                if (PassphraseStrength.isGuessable(passphrase))
                {
                    throw new IllegalArgumentException(PassphraseStrength.GUESSABLE);
                }
                keys.add(Passphrase.deriveKey(passphrase, clusterName));
            }
            finally
            {
                Arrays.fill(passphrase, '\0');
            }
        }
        keys.addAll(files.read());
    }
}

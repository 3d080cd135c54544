package io.hearsay.internal.client.connection;

import java.io.IOException;

import io.hearsay.NotAuthorizedException;
import io.hearsay.internal.authorization.Rules;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.shm.EngineHandle;
import org.agrona.DirectBuffer;

/**
 * Applies the engine's authorization rules to a client's operations, so that a violation fails at once. Only the
 * receivers enforce the rules. Thread-safe. The caller must keep the connection's shared memory mapped.
 */
public final class ClientRules
{
    /** Is null if the engine has no rules. */
    private final EngineHandle engine;
    private volatile Version current;

    private record Version(long number, String identity, Rules rules, Permissions permissions)
    {
    }

    ClientRules(final EngineHandle engine)
    {
        this.engine = engine.hasRules() ? engine : null;
    }

    public boolean isEmpty()
    {
        return engine == null;
    }

    void requirePublish(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final Version version = version();
        if (version != null && !BatchFlyweight.isInternalTopic(topic) &&
            !version.permissions.mayPublish(topic, buffer, offset, length))
        {
            throw violation(version.identity, Permissions.describePublishing(topic, buffer, offset, length));
        }
    }

    public void requireTableWrites()
    {
        final Version version = version();
        if (version != null && !version.permissions.writesTables())
        {
            throw violation(version.identity, "write tables");
        }
    }

    /** Returns the permissions of an identity, or of the engine for null. The result is null without rules. */
    Permissions permissionsOf(final String identity)
    {
        final Version version = version();
        if (version == null)
        {
            return null;
        }
        return identity == null ? version.permissions : version.rules.permissionsOf(identity);
    }

    /** Returns the exception for an endpoint that an identity, or the engine for null, may not serve. */
    public NotAuthorizedException servingViolation(final String identity, final String endpoint)
    {
        return violation(identity == null ? current.identity : identity, Permissions.describeServing(endpoint));
    }

    private static NotAuthorizedException violation(final String identity, final String action)
    {
        return new NotAuthorizedException("The identity " + identity + " is not authorized to " + action +
            ". Add a rule to hearsay.authorizationFile on all nodes.");
    }

    private Version version()
    {
        if (engine == null)
        {
            return null;
        }

        final long number = engine.file().get(EngineField.AUTHORIZATION_VERSION);
        final Version known = current;
        return known != null && known.number == number ? known : load(number);
    }

    private synchronized Version load(final long number)
    {
        try
        {
            final String[] parts = engine.rules(Rules.MAX_LENGTH).split("\n", 2);
            final Rules rules = Rules.parseStored(parts[parts.length - 1]);
            current = new Version(number, parts[0], rules, rules.permissionsOf(parts[0]));
        }
        catch (final IOException | IllegalArgumentException ignore)
        {
            // The engine has closed, or its directory was damaged. The operation fails or is checked by its receivers.
        }
        return current;
    }
}

package io.hearsay.internal.core.membership;

import java.util.List;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * Detects configuration mismatches in options that should be identical on all nodes. Each node publishes its values in
 * its member entry, and compares them with the values that the other members published.
 */
final class SharedOptions
{
    /** Options that should have the same value on all nodes of a cluster. */
    private static final List<EngineOption> SHARED_OPTIONS =
        List.of(EngineOption.PEER_TIMEOUT, EngineOption.TABLE_LENGTH, EngineOption.MAX_LAG);

    private final Settings settings;
    private final Conditions conditions;

    SharedOptions(final Settings settings, final Conditions conditions)
    {
        this.settings = settings;
        this.conditions = conditions;
    }

    MemberEntry addTo(final MemberEntry entry)
    {
        MemberEntry result = entry;
        for (final EngineOption option : SHARED_OPTIONS)
        {
            result = result.with(option.key(), option.unit().format(settings.get(option)));
        }
        return result;
    }

    void reportDifferences(final MemberEntry localEntry, final long remoteId, final MemberEntry remote)
    {
        final StringBuilder differences = new StringBuilder();
        for (final EngineOption option : SHARED_OPTIONS)
        {
            final String remoteValue = remote.get(option.key());
            if (!remoteValue.isEmpty() && !remoteValue.equals(localEntry.get(option.key())))
            {
                differences.append(differences.isEmpty() ? "" : ", ")
                    .append(option.key()).append('=').append(remoteValue).append(" (local value ")
                    .append(localEntry.get(option.key())).append(')');
            }
        }
        if (!differences.isEmpty())
        {
            conditions.raise(new Warning(Warning.Code.OPTIONS_DIFFER, remoteId,
                "Member " + remote.name() + " at " + remote.get(MemberEntry.ADDRESS) + " uses " +
                differences +
                ". Configure the same values on all nodes."));
        }
    }
}

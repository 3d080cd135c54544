package io.hearsay.internal.core.security;

import java.util.HexFormat;
import java.util.Objects;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.AuthorizationRules;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Checks each received message against the permissions of its publisher's proven identity. A message is checked once,
 * when it is released in the log, and a violation is recorded in its entry. Clients, the tables and the journal
 * therefore all follow the same verdict, while the message is acknowledged and passed on to peers as usual.
 */
public final class Authorization
{
    private final CycleClock clock;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final RateEntries rates;

    /** Is null unless the cluster uses certificates. */
    private final Credentials credentials;

    public Authorization(final Env env, final Credentials credentials, final TableReplica table)
    {
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
        this.credentials = credentials;
        rates = new RateEntries(credentials, table, env.settings().getInt(EngineOption.TABLE_LENGTH));
    }

    /** Returns true if a node may broadcast table entries and be the source of a sync session. */
    public boolean writesTables(final long nodeId)
    {
        final AuthorizationRules rules = rules();
        return rules == null || rules.permissionsOf(credentials.identity(nodeId)).writesTables();
    }

    /** Returns true if rules are in force, and let some identity write tables. */
    public boolean hasTableWriters()
    {
        return rules() != null && rules().hasTableWriters();
    }

    /** Marks the entries of a batch that its publisher was not authorized to send. */
    public void check(final Origin stream, final MutableDirectBuffer buffer, final int batch)
    {
        final AuthorizationRules rules = rules();
        final int topic = BatchFlyweight.topic(buffer, batch);
        if (rules == null || BatchFlyweight.isInternalTopic(topic) && topic != BatchFlyweight.TABLE_TOPIC)
        {
            return;
        }

        final Permissions permissions = rules.permissionsOf(credentials.identity(stream.publisher()));
        final long first = BatchFlyweight.firstSequence(buffer, batch);
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0, count = BatchFlyweight.count(buffer, batch); i < count; i++)
        {
            if (topic != BatchFlyweight.TABLE_TOPIC)
            {
                checkMessage(stream, permissions, buffer, BatchFlyweight.entryTopic(buffer, batch, entry), entry);
            }
            else if (!permissions.writesTables() && !isRate(stream, buffer, entry))
            {
                BatchFlyweight.markDenied(buffer, entry);
                stream.window.onRefused(first + i);
                if (startsMessage(buffer, entry) && count(Warning.Code.UNAUTHORIZED_WRITER, stream.publisher(), 0))
                {
                    report(Warning.Code.UNAUTHORIZED_WRITER, stream.publisher(), 0,
                        "write tables", "Its writes are ignored");
                }
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
    }

    /** Continues the verdict on a fragment that the journal has supplied after a restart. */
    public void onReread(final Origin stream, final DirectBuffer buffer, final int batch)
    {
        final int entry = batch + BatchFlyweight.HEADER_LENGTH;
        final int topic = BatchFlyweight.topic(buffer, batch);
        if (startsMessage(buffer, entry) && !BatchFlyweight.isDenied(buffer, entry))
        {
            stream.fragmentTopic(topic);
        }
    }

    /** Counts a client's finding that a member advertises an endpoint, if the rules confirm the violation. */
    public void onUnauthorizedServer(final long nodeId, final String endpoint)
    {
        final AuthorizationRules rules = rules();
        if (rules != null && !rules.permissionsOf(credentials.identity(nodeId)).mayServe(endpoint) &&
            count(Warning.Code.UNAUTHORIZED_SERVER, nodeId, endpoint.hashCode()))
        {
            report(Warning.Code.UNAUTHORIZED_SERVER, nodeId, endpoint.hashCode(),
                Permissions.describeServing(endpoint), "It receives no requests from this node");
        }
    }

    /**
     * The name of a topic is in the first fragment, without which readers discard the others. A reader takes the topic
     * from the last fragment, so all must have the topic of an authorized first one.
     */
    private void checkMessage(
        final Origin stream,
        final Permissions permissions,
        final MutableDirectBuffer buffer,
        final int topic,
        final int entry)
    {
        if (!startsMessage(buffer, entry))
        {
            if (topic != stream.fragmentTopic())
            {
                BatchFlyweight.markDenied(buffer, entry);
            }
            return;
        }

        final boolean isFragment = BatchFlyweight.isFragment(buffer, entry);
        final int headerLength;
        if (isFragment)
        {
            headerLength = FragmentFlyweight.HEADER_LENGTH;
        }
        else if (BatchFlyweight.hasTopic(buffer, entry))
        {
            headerLength = BatchFlyweight.TOPIC_LENGTH;
        }
        else
        {
            headerLength = 0;
        }
        final int offset = entry + BatchFlyweight.ENTRY_HEADER_LENGTH + headerLength;
        final int length = BatchFlyweight.entryLength(buffer, entry) - headerLength;
        final boolean mayHideName =
            isFragment && topic >= TopicPrefix.FIRST_NUMBER && length < TopicPrefix.MAX_LENGTH;
        final boolean isCall = stream.isPointToPoint() && BatchFlyweight.isRequestOrResponse(topic);
        if (isCall || !mayHideName && permissions.mayPublish(topic, buffer, offset, length))
        {
            stream.fragmentTopic(isFragment ? topic : stream.fragmentTopic());
            return;
        }

        BatchFlyweight.markDenied(buffer, entry);
        if (count(Warning.Code.UNAUTHORIZED_PUBLISHER, stream.publisher(), topic))
        {
            report(Warning.Code.UNAUTHORIZED_PUBLISHER, stream.publisher(), topic,
                Permissions.describePublishing(topic, buffer, offset, length), "Its messages are dropped");
        }
    }

    private static boolean startsMessage(final DirectBuffer buffer, final int entry)
    {
        return !BatchFlyweight.isFragment(buffer, entry) ||
            FragmentFlyweight.offsetInMessage(buffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH) == 0;
    }

    private boolean isRate(final Origin stream, final DirectBuffer buffer, final int entry)
    {
        return !BatchFlyweight.isFragment(buffer, entry) && rates.admit(stream.publisher(), buffer,
            entry + BatchFlyweight.ENTRY_HEADER_LENGTH, BatchFlyweight.entryLength(buffer, entry));
    }

    /** Returns true if a node's identity is known. The cluster must use certificates. */
    public boolean isKnown(final long nodeId)
    {
        return credentials.identity(nodeId) != null;
    }

    /** Returns the rules that are in force, or null. */
    public AuthorizationRules rules()
    {
        return credentials == null ? null : credentials.rules();
    }

    /** Counts a violation, and returns true if it has yet to be reported. */
    private boolean count(final Warning.Code code, final long nodeId, final int subject)
    {
        counters.increment(CounterDescriptor.UNAUTHORIZED);
        return !conditions.tryRepeat(code, subjectOf(nodeId, subject));
    }

    /** A member can choose any number of node IDs, so its identity distinguishes the reports. */
    private long subjectOf(final long nodeId, final int subject)
    {
        return (long)Objects.hashCode(credentials.identity(nodeId)) << Integer.SIZE | subject & 0xFFFF_FFFFL;
    }

    private void report(
        final Warning.Code code, final long nodeId, final int subject, final String action, final String consequence)
    {
        final int topic = code == Warning.Code.UNAUTHORIZED_PUBLISHER ? subject : 0;
        conditions.onError(new Warning(code, nodeId, topic, "The identity " + credentials.identity(nodeId) +
            " (node " + HexFormat.of().toHexDigits(nodeId) + ") is not authorized to " + action + ". " + consequence +
            ". Add a rule to hearsay.authorizationFile on all nodes, or investigate that member.")
            .about(subjectOf(nodeId, subject)));
    }
}

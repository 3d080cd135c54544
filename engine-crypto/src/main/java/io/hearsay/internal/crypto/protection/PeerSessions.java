package io.hearsay.internal.crypto.protection;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The sessions with one peer. Several sessions exist while a newer one replaces an older one, and after both nodes have
 * started a handshake at the same time.
 * <p>
 * Packets are sent in the newest confirmed session. As in WireGuard, the initiator's session is confirmed by the
 * handshake response, and the responder's session by the first packet that arrives in it.
 */
final class PeerSessions implements AutoCloseable
{
    static final int MAX_SESSIONS = 4;

    /** The time for which a session that is not in use can still receive delayed packets. */
    static final long RETIREMENT_NS = TimeUnit.SECONDS.toNanos(15);

    /** The lifetime of a session. Nodes replace their sessions after one hour. */
    static final long MAX_AGE_NS = TimeUnit.MINUTES.toNanos(70);

    /** The sessions, oldest first. */
    private final List<Session> sessions = new ArrayList<>(MAX_SESSIONS);
    private Session sending;
    private Session lastReceived;
    private long receivedNs;

    PeerSessions(final long nowNs)
    {
        receivedNs = nowNs;
    }

    /** Returns the session for outgoing packets, or null if none has been confirmed. */
    Session sending()
    {
        return sending;
    }

    long receivedNs()
    {
        return receivedNs;
    }

    void add(final Session session, final boolean isConfirmed)
    {
        if (sessions.size() == MAX_SESSIONS)
        {
            remove(sessions.stream().filter(each -> !isInUse(each)).findFirst().orElseThrow());
        }
        sessions.add(session);
        if (isConfirmed)
        {
            sending = session;
        }
    }

    Session find(final int keyId)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            if (sessions.get(i).receiving.id() == keyId)
            {
                return sessions.get(i);
            }
        }

        return null;
    }

    void onReceived(final Session session, final long nowNs)
    {
        receivedNs = nowNs;
        session.onUsed(nowNs);
        lastReceived = session;
        if (session != sending && sessions.indexOf(session) > sessions.indexOf(sending))
        {
            sending = session;
        }
    }

    /** Erases the keys that are no longer needed, and returns false if no session remains. */
    boolean expire(final long nowNs)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final Session session = sessions.get(i);
            if (isInUse(session))
            {
                session.onUsed(nowNs);
            }
            if (nowNs - session.usedNs() > RETIREMENT_NS || nowNs - session.createdNs > MAX_AGE_NS)
            {
                remove(session);
            }
        }

        return !sessions.isEmpty();
    }

    @Override
    public void close()
    {
        sessions.forEach(Session::close);
    }

    private boolean isInUse(final Session session)
    {
        return session == sending || session == lastReceived;
    }

    private void remove(final Session session)
    {
        sessions.remove(session);
        session.close();
        if (sending == session)
        {
            sending = null;
        }
        if (lastReceived == session)
        {
            lastReceived = null;
        }
    }
}

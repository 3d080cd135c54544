package io.hearsay.internal.cli.gateway;

import java.io.FileDescriptor;
import java.lang.reflect.Method;

import io.hearsay.internal.platform.Platform;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import org.jspecify.annotations.NullMarked;

/**
 * Sets Linux's <code>TCP_USER_TIMEOUT</code> (RFC 5482), which closes a connection whose output stays unacknowledged.
 * Without it, the kernel retransmits to a vanished host for 15 minutes.
 * <p>
 * The JDK has only an internal method for this option, which the manifest of <code>hearsay.jar</code> opens. Netty's
 * native transport has the option too, but needs a writable directory for its library, which a pod may not have.
 */
@NullMarked
final class UserTimeout
{
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_USER_TIMEOUT = 18;

    private UserTimeout()
    {
    }

    /** Has no effect on other operating systems. */
    static void set(final Channel channel, final int timeoutMs)
    {
        if (!Platform.isLinux() || !(channel instanceof AbstractNioChannel socket))
        {
            return;
        }

        try
        {
            final Method getDescriptor = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFD");
            final Method setOption = Class.forName("sun.nio.ch.Net").getDeclaredMethod(
                "setIntOption0", FileDescriptor.class, boolean.class, int.class, int.class, int.class, boolean.class);
            getDescriptor.setAccessible(true);
            setOption.setAccessible(true);
            final Object descriptor = getDescriptor.invoke(socket.unsafe().ch());
            setOption.invoke(null, descriptor, false, IPPROTO_TCP, TCP_USER_TIMEOUT, timeoutMs, false);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException("Cannot set TCP_USER_TIMEOUT, which detects a vanished client: " + ex, ex);
        }
    }
}

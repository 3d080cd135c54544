package io.hearsay.internal.net;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.platform.Platform;

/**
 * Sets the Linux socket options for UDP generic segmentation offload (GSO, Linux 4.18) and generic receive offload
 * (GRO, Linux 5.0), which transfer several datagrams per system call. See linux/udp.h.
 * <p>
 * The options can be set only through an internal JDK method, which requires <code>--add-opens
 * java.base/sun.nio.ch=ALL-UNNAMED</code>. Without that flag, each datagram needs a system call.
 */
final class UdpSegmentation
{
    /** Maximum number of datagrams in one GSO send. Every kernel that supports UDP GSO accepts this many. */
    static final int MAX_SEGMENTS = 64;

    /** Maximum bytes per GSO send, which is the largest IP packet minus the UDP and IPv6 headers. */
    static final int MAX_LENGTH = 65_535 - 8 - 40;

    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int UDP_GRO = 104;
    private static final String PACKAGE = "sun.nio.ch";
    private static final AtomicBoolean HAS_LOGGED = new AtomicBoolean();
    private static final MethodHandle GET_DESCRIPTOR;
    private static final MethodHandle SET_OPTION;

    static
    {
        MethodHandle getDescriptor = null;
        MethodHandle setOption = null;
        if (Platform.isLinux())
        {
            try
            {
                getDescriptor = find(
                    "sun.nio.ch.SelChImpl", "getFD", MethodType.methodType(FileDescriptor.class), false)
                    .asType(MethodType.methodType(FileDescriptor.class, DatagramChannel.class));
                setOption = find(
                    "sun.nio.ch.Net",
                    "setIntOption0",
                    MethodType.methodType(
                        void.class,
                        FileDescriptor.class, boolean.class, int.class, int.class, int.class, boolean.class),
                    true);
            }
            catch (final ReflectiveOperationException | RuntimeException ignore)
            {
                // GSO and GRO are unavailable: --add-opens is missing, or this JDK does not have the internal methods
                // for setting the socket options.
                setOption = null;
            }
        }
        GET_DESCRIPTOR = getDescriptor;
        SET_OPTION = setOption;
    }

    private UdpSegmentation()
    {
    }

    /** Returns true if this JVM can set the GSO and GRO socket options. The kernel may still reject them. */
    static boolean isAvailable()
    {
        return SET_OPTION != null;
    }

    /** Logs once per JVM that the flag is missing, unless the flag would have no effect on this operating system. */
    static void logMissingFlag()
    {
        final Module module = UdpSegmentation.class.getModule();
        if (Platform.isLinux() && !DatagramChannel.class.getModule().isOpen(PACKAGE, module) &&
            HAS_LOGGED.compareAndSet(false, true))
        {
            final String reader = module.isNamed() ? module.getName() : "ALL-UNNAMED";
            ErrorLogger.INSTANCE.onEvent(
                "UDP segmentation offload is disabled, which can halve the throughput. To enable it, add the JVM " +
                "flag --add-opens java.base/" + PACKAGE + "=" + reader + ", or add 'Add-Opens: java.base/" + PACKAGE +
                "' to the manifest of an executable jar.");
        }
    }

    static FileDescriptor descriptor(final DatagramChannel channel)
    {
        try
        {
            return (FileDescriptor)GET_DESCRIPTOR.invokeExact(channel);
        }
        catch (final Throwable ex)
        {
            throw new IllegalStateException(ex); // Unreachable: getFD only reads a field and never throws.
        }
    }

    /** Sets the length of the datagrams into which the kernel splits each write. A length of 0 disables GSO. */
    static void segmentLength(final FileDescriptor descriptor, final int length) throws IOException
    {
        option(descriptor, SOL_UDP, UDP_SEGMENT, length);
    }

    /**
     * Enables GRO on a socket, and returns false if GRO is unsupported. One read may then return several concatenated
     * datagrams. The JDK does not expose their length, so the receiver must infer it from the data.
     */
    static boolean enableGro(final DatagramChannel channel)
    {
        try
        {
            if (isAvailable())
            {
                option(descriptor(channel), SOL_UDP, UDP_GRO, 1);
                return true;
            }
        }
        catch (final IOException ignore)
        {
            // Kernels before Linux 5.0 do not support UDP GRO.
        }

        return false;
    }

    /** Sets an integer socket option, identified by its native level and option number. */
    static void option(final FileDescriptor descriptor, final int level, final int option, final int value)
        throws IOException
    {
        try
        {
            SET_OPTION.invokeExact(descriptor, false, level, option, value, false);
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            throw ex;
        }
        catch (final Throwable ex)
        {
            throw new IOException(ex);
        }
    }

    private static MethodHandle find(
        final String className, final String method, final MethodType type, final boolean isStatic)
        throws ReflectiveOperationException
    {
        final Class<?> declaring = Class.forName(className);
        final MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(declaring, MethodHandles.lookup());
        return isStatic ? lookup.findStatic(declaring, method, type) : lookup.findVirtual(declaring, method, type);
    }
}

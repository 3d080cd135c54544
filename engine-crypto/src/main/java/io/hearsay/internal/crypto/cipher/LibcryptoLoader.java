package io.hearsay.internal.crypto.cipher;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.internal.platform.Platform;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Loads {@link Libcrypto} when the first long packet needs it. Linking takes long enough to delay a start or stall an
 * engine, so it has a separate, short-lived thread. Thread-safe.
 */
final class LibcryptoLoader
{
    private static final AtomicBoolean IS_STARTED = new AtomicBoolean();
    private static volatile boolean isReady;

    private LibcryptoLoader()
    {
    }

    /** Returns true if the JVM can call native code without printing a warning. */
    static boolean isPermitted()
    {
        return Platform.isLinux() && "64".equals(System.getProperty("sun.arch.data.model")) &&
            LibcryptoLoader.class.getModule().isNativeAccessEnabled();
    }

    /** Starts loading if necessary, and returns true once the library has proved to work. */
    static boolean poll()
    {
        if (!IS_STARTED.get() && IS_STARTED.compareAndSet(false, true))
        {
            final Thread thread = new Thread(LibcryptoLoader::load, "libcrypto-loader");
            thread.setDaemon(true);
            thread.start();
        }
        return isReady;
    }

    /** Loads the library on the calling thread, and returns true if it works. In FIPS mode, it has no OCB. */
    static boolean load()
    {
        if (!isReady && Libcrypto.isAvailable())
        {
            final byte[] key = new byte[Algorithm.AES_256_OCB.keyLength()];
            final UnsafeBuffer packet = new UnsafeBuffer(ByteBuffer.allocateDirect(OcbCipher.TAG_LENGTH));
            final NativeOcb sealer = new NativeOcb(packet.capacity(), false);
            final NativeOcb opener = new NativeOcb(packet.capacity(), true);
            isReady = opener.transform(key, 0, 0, packet, 0, 0, sealer.transform(key, 0, 0, packet, 0, 0, 0)) == 0;
            sealer.wipe();
            opener.wipe();
        }
        return isReady;
    }
}

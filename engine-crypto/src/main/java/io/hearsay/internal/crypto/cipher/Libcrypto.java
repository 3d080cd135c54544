package io.hearsay.internal.crypto.cipher;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * The functions of OpenSSL 3 that {@link NativeOcb} needs, with pointers as 64-bit numbers.
 */
final class Libcrypto
{
    private static final ValueLayout INT = ValueLayout.JAVA_INT;
    private static final ValueLayout POINTER = ValueLayout.JAVA_LONG;
    private static final FunctionDescriptor INIT_TYPE =
        FunctionDescriptor.of(INT, POINTER, POINTER, POINTER, POINTER, POINTER, INT);

    /** Lets the thread stay in the JVM during a call. */
    private static final Linker.Option NEVER_BLOCKS = Linker.Option.critical(false);

    /** Is null unless the library is installed. */
    private static final SymbolLookup LIBRARY = LibcryptoLoader.isPermitted() ? load() : null;

    static final MethodHandle NEW_CONTEXT = function("EVP_CIPHER_CTX_new", FunctionDescriptor.of(POINTER));
    static final MethodHandle FREE_CONTEXT = function("EVP_CIPHER_CTX_free", FunctionDescriptor.ofVoid(POINTER));
    static final MethodHandle AES_256_OCB = function("EVP_aes_256_ocb", FunctionDescriptor.of(POINTER));

    /** Selects the cipher, which may load a provider. */
    static final MethodHandle SELECT = function("EVP_CipherInit_ex", INIT_TYPE);
    static final MethodHandle INIT = function("EVP_CipherInit_ex", INIT_TYPE, NEVER_BLOCKS);
    static final MethodHandle UPDATE = function(
        "EVP_CipherUpdate", FunctionDescriptor.of(INT, POINTER, POINTER, POINTER, POINTER, INT), NEVER_BLOCKS);
    static final MethodHandle FINISH =
        function("EVP_CipherFinal_ex", FunctionDescriptor.of(INT, POINTER, POINTER, POINTER), NEVER_BLOCKS);
    static final MethodHandle CONTROL =
        function("EVP_CIPHER_CTX_ctrl", FunctionDescriptor.of(INT, POINTER, INT, INT, POINTER), NEVER_BLOCKS);

    private Libcrypto()
    {
    }

    static boolean isAvailable()
    {
        return NEW_CONTEXT != null && FREE_CONTEXT != null && AES_256_OCB != null && SELECT != null && INIT != null &&
            UPDATE != null && FINISH != null && CONTROL != null;
    }

    @SuppressWarnings("restricted")
    private static SymbolLookup load()
    {
        try
        {
            return SymbolLookup.libraryLookup("libcrypto.so.3", Arena.global());
        }
        catch (final IllegalArgumentException ignore)
        {
            return null; // The library is not installed.
        }
    }

    /** Links a function, or returns null if that is not possible. */
    @SuppressWarnings("restricted")
    private static MethodHandle function(
        final String name, final FunctionDescriptor type, final Linker.Option... options)
    {
        if (LIBRARY == null)
        {
            return null;
        }

        try
        {
            return LIBRARY.find(name).map(address -> Linker.nativeLinker().downcallHandle(address, type, options))
                .orElse(null);
        }
        catch (final UnsupportedOperationException ignore)
        {
            return null; // The platform has no linker.
        }
    }
}

package io.hearsay.internal.crypto.cipher;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.util.Optional;

/**
 * The functions of OpenSSL 3 that {@link NativeOcb} needs, with pointers as 64-bit numbers. The foreign function API of
 * JDK 22 is called by reflection, so that the build needs only JDK 17.
 */
final class Libcrypto
{
    private static final String PACKAGE = "java.lang.foreign.";

    /** Is null unless the library is installed. */
    private static final Object LIBRARY = LibcryptoLoader.isPermitted() ? load() : null;

    static final MethodHandle NEW_CONTEXT = function("EVP_CIPHER_CTX_new", false, "J");
    static final MethodHandle FREE_CONTEXT = function("EVP_CIPHER_CTX_free", false, "VJ");
    static final MethodHandle AES_256_OCB = function("EVP_aes_256_ocb", false, "J");

    /** Selects the cipher, which may load a provider. */
    static final MethodHandle SELECT = function("EVP_CipherInit_ex", false, "IJJJJJI");
    static final MethodHandle INIT = function("EVP_CipherInit_ex", true, "IJJJJJI");
    static final MethodHandle UPDATE = function("EVP_CipherUpdate", true, "IJJJJI");
    static final MethodHandle FINISH = function("EVP_CipherFinal_ex", true, "IJJJ");
    static final MethodHandle CONTROL = function("EVP_CIPHER_CTX_ctrl", true, "IJIIJ");

    private Libcrypto()
    {
    }

    static boolean isAvailable()
    {
        return NEW_CONTEXT != null && FREE_CONTEXT != null && AES_256_OCB != null && SELECT != null && INIT != null &&
            UPDATE != null && FINISH != null && CONTROL != null;
    }

    private static Object load()
    {
        try
        {
            return type("SymbolLookup").getMethod("libraryLookup", String.class, type("Arena"))
                .invoke(null, "libcrypto.so.3", type("Arena").getMethod("global").invoke(null));
        }
        catch (final ReflectiveOperationException ignore)
        {
            return null; // The library is not installed.
        }
    }

    /**
     * Links a function, or returns null if that is not possible.
     *
     * @param isShort true if the function never blocks, so that the thread need not leave the JVM.
     * @param signature the result and the parameters: I for an int, J for a pointer, and V for void.
     */
    private static MethodHandle function(final String name, final boolean isShort, final String signature)
    {
        if (LIBRARY == null)
        {
            return null;
        }

        try
        {
            final Object options = Array.newInstance(type("Linker$Option"), isShort ? 1 : 0);
            if (isShort)
            {
                Array.set(options, 0, type("Linker$Option").getMethod("critical", boolean.class).invoke(null, false));
            }
            final Optional<?> address =
                (Optional<?>)type("SymbolLookup").getMethod("find", String.class).invoke(LIBRARY, name);
            final Object linker = type("Linker").getMethod("nativeLinker").invoke(null);
            return address.isEmpty() ? null : (MethodHandle)type("Linker")
                .getMethod("downcallHandle", type("MemorySegment"), type("FunctionDescriptor"), options.getClass())
                .invoke(linker, address.get(), descriptor(signature), options);
        }
        catch (final ReflectiveOperationException ignore)
        {
            return null; // The platform has no linker.
        }
    }

    private static Object descriptor(final String signature) throws ReflectiveOperationException
    {
        final Object parameters = Array.newInstance(type("MemoryLayout"), signature.length() - 1);
        for (int i = 1; i < signature.length(); i++)
        {
            Array.set(parameters, i - 1, layout(signature.charAt(i)));
        }

        return signature.charAt(0) == 'V' ?
            type("FunctionDescriptor").getMethod("ofVoid", parameters.getClass()).invoke(null, parameters) :
            type("FunctionDescriptor").getMethod("of", type("MemoryLayout"), parameters.getClass())
                .invoke(null, layout(signature.charAt(0)), parameters);
    }

    private static Object layout(final char code) throws ReflectiveOperationException
    {
        return type("ValueLayout").getField(code == 'I' ? "JAVA_INT" : "JAVA_LONG").get(null);
    }

    private static Class<?> type(final String name) throws ClassNotFoundException
    {
        return Class.forName(PACKAGE + name);
    }
}

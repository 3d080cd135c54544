package io.hearsay.internal.core.spi;

/** One version of the rules that define what each identity may do. Immutable and thread-safe. */
public interface AuthorizationRules
{
    /** Returns the permissions of an identity, which are empty for null. Allocates only for a new identity. */
    Permissions permissionsOf(String identity);

    /** Returns true if any identity may write tables. */
    boolean hasTableWriters();
}

package io.hearsay.internal.core.options;

import org.jspecify.annotations.NullMarked;

/** The kind of value of an {@link EngineProperty}, which determines how {@link OptionText} reads it. */
@NullMarked
public enum OptionType
{
    /** A value with a strict syntax, such as an address, which the component that uses it validates. */
    TOKEN,

    /** Comma-separated tokens. */
    TOKENS,

    /** One of several words, in any letter case. */
    CHOICE,

    /** The word true or false, in any letter case. */
    FLAG,

    /** Any text, of which every character is significant. */
    NAME,

    /** The path of a file or directory. */
    PATH,

    /** Comma-separated paths. */
    PATHS,

    /** Other comma-separated entries. */
    LIST,

    /** Comma-separated pairs of the form key=value. */
    TAGS;

    /** Returns true if a value consists of comma-separated entries. */
    public boolean hasEntries()
    {
        return this == TOKENS || this == PATHS || this == LIST || this == TAGS;
    }
}

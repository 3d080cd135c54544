package io.hearsay.internal.cli;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;

/**
 * Generates the help text for system properties from the option declarations.
 */
final class OptionHelp
{
    private static final int INDENT = 6;

    private OptionHelp()
    {
    }

    static String supported()
    {
        return "System properties and their defaults (java -Dhearsay.logLength=64m -jar ...):\n" + options(true);
    }

    static String diagnostic()
    {
        return "Diagnostic system properties and their defaults. Any release may change them:\n" + options(false);
    }

    private static String options(final boolean isSupported)
    {
        final StringBuilder text = new StringBuilder();
        for (final EngineProperty property : EngineProperty.values())
        {
            if (property.isSupported() == isSupported)
            {
                text.append(entry(property.key(), property.defaultValue(), property.explanation()));
            }
        }
        for (final EngineOption option : EngineOption.values())
        {
            if (option.isSupported() == isSupported)
            {
                final String description = option.explanation() + " Range: " + option.range() + ".";
                text.append(entry(option.key(), option.unit().format(option.defaultValue()), description));
            }
        }
        return text.toString();
    }

    private static String entry(final String key, final String defaultValue, final String description)
    {
        return "  " + key + "=" + defaultValue + "\n" + String.join("\n", TextLayout.wrap(description, INDENT)) + "\n";
    }
}

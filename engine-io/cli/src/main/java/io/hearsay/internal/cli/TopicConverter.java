package io.hearsay.internal.cli;

import io.hearsay.internal.core.ids.TopicNumber;
import picocli.CommandLine.ITypeConverter;

/**
 * Converts a topic given on the command line, by name or by number, to a topic number. A name yields the same number as
 * it does in the <code>Hearsay</code> API.
 */
final class TopicConverter implements ITypeConverter<Integer>
{
    @Override
    public Integer convert(final String text)
    {
        return text.matches("-?[0-9]+") ? (Integer)Integer.parseInt(text) : TopicNumber.of(text);
    }
}

package io.hearsay.internal.cli;

import io.hearsay.internal.core.ids.TopicNumber;
import picocli.CommandLine.ITypeConverter;

/** Topics of an option: a number, or a name as <code>Hearsay</code> takes it. */
final class TopicConverter implements ITypeConverter<Integer>
{
    @Override
    public Integer convert(final String text)
    {
        return text.matches("-?[0-9]+") ? (Integer)Integer.parseInt(text) : TopicNumber.of(text);
    }
}

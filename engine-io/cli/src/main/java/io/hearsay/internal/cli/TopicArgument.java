package io.hearsay.internal.cli;

import io.hearsay.engine.TopicName;
import org.agrona.DirectBuffer;
import picocli.CommandLine.ITypeConverter;

/**
 * A topic given on the command line.
 *
 * @param name the name, which precedes the value in each payload, or null for a numbered topic.
 */
record TopicArgument(int number, TopicName name)
{
    static final TopicArgument DEFAULT = new TopicArgument(0, null);

    /** Parses a number, and treats any other text as a name. */
    static final class Converter implements ITypeConverter<TopicArgument>
    {
        @Override
        public TopicArgument convert(final String text)
        {
            if (text.matches("-?[0-9]+"))
            {
                return new TopicArgument(Integer.parseInt(text), null);
            }
            final TopicName name = TopicName.of(text);
            return new TopicArgument(name.number(), name);
        }
    }

    boolean matches(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        return name == null ? topic == number : name.matches(topic, buffer, offset, length);
    }
}

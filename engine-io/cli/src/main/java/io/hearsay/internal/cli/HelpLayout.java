package io.hearsay.internal.cli;

import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import picocli.CommandLine;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Prevents line breaks inside names such as <code>HOST:PORT</code> in the help text. Picocli renders each paragraph as
 * one long line, which {@link TextLayout} then wraps at spaces.
 */
final class HelpLayout
{
    private static final int UNWRAPPED_WIDTH = 2_000;

    private HelpLayout()
    {
    }

    /** Applies the help layout to a command and all of its subcommands. */
    static void install(final CommandLine command)
    {
        final CommandSpec spec = command.getCommandSpec();
        spec.usageMessage().width(UNWRAPPED_WIDTH);
        final Map<String, IHelpSectionRenderer> sections = command.getHelpSectionMap();
        sections.replaceAll((key, section) -> help -> wrap(section.render(help), line -> indent(spec, line)));
        sections.remove(UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING);
        sections.put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, help ->
            wrap(synopsis(help), line -> help.synopsisHeadingLength() + spec.qualifiedName().length() + 1));
        command.getSubcommands().values().forEach(HelpLayout::install);
    }

    /** Shows each option under its first name, whereas picocli would choose the shortest alias. */
    private static String synopsis(final CommandLine.Help help)
    {
        String text = help.fullSynopsis();
        for (final CommandLine.Model.OptionSpec option : help.commandSpec().options())
        {
            text = text.replace(option.shortestName() + "=", option.names()[0] + "=");
        }
        return text;
    }

    private static String wrap(final String section, final ToIntFunction<String> indent)
    {
        return section.lines()
            .flatMap(line -> TextLayout.wrapHanging(line, indent.applyAsInt(line)).stream())
            .map(line -> line + System.lineSeparator())
            .collect(Collectors.joining());
    }

    /** Returns the column at which the description of an argument or subcommand starts, or 0 for other lines. */
    private static int indent(final CommandSpec spec, final String line)
    {
        final Stream<String[]> descriptions = Stream.concat(
            spec.args().stream().map(argument -> argument.description()),
            spec.subcommands().values().stream().map(each -> each.getCommandSpec().usageMessage().description()));
        return descriptions.flatMap(Stream::of)
            .filter(description -> !description.isEmpty() && line.endsWith(description))
            .mapToInt(description -> TextLayout.width(line) - description.length())
            .min().orElse(0);
    }
}

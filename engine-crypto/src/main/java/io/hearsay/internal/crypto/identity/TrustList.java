package io.hearsay.internal.crypto.identity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.InvalidKeyException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An immutable list of the identities that may join a cluster, signed by the operator. The format is text:
 * <pre>
 *   hearsay-trust 1
 *   operator PUBLIC-KEY
 *   serial 3
 *   0 ny-1 PUBLIC-KEY
 *   1 ny-2 PUBLIC-KEY removed
 *   signature SIGNATURE
 * </pre>
 * Public keys use Base64, so that they cannot be confused with hexadecimal secret keys. The Ed25519 signature covers
 * all preceding lines. Only the canonical encoding of a list is accepted.
 */
public final class TrustList
{
    public static final int MAX_MEMBERS = 256;
    public static final int MAX_LENGTH = 64 * 1024;
    private static final String FIRST_LINE = "hearsay-trust 1";
    private static final String OPERATOR = "operator";
    private static final String SERIAL = "serial";
    private static final String SIGNATURE = "signature";
    private static final String REMOVED = "removed";
    private static final int HEAD_LINES = 3;
    private static final int SIGNATURE_LENGTH = 64;
    private static final long MAX_SERIAL = Long.MAX_VALUE - 1;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,99}");
    private static final Pattern SECRET = Pattern.compile("[0-9a-fA-F]{64}");

    private final byte[] operator;
    private final long serial;
    private final List<Member> members;
    private final byte[] signature;

    /**
     * An entry of the trust list. Removed members stay in the list so that their earlier messages remain verifiable.
     *
     * @param number the member number, from 0 to 255, which is never reused.
     * @param name a name that is unique among active members.
     * @param publicKey the unique public key of the member's {@link Identity}, which must not be modified.
     */
    public record Member(int number, String name, byte[] publicKey, boolean isRemoved)
    {
        @Override
        public String toString()
        {
            return number + " " + name + " " + format(publicKey) + (isRemoved ? " " + REMOVED : "");
        }
    }

    private TrustList(final byte[] operator, final long serial, final List<Member> members, final byte[] signature)
    {
        this.operator = operator;
        this.serial = serial;
        this.members = List.copyOf(members);
        this.signature = signature;
    }

    /** Creates an empty, signed trust list. */
    public static TrustList create(final OperatorKey key)
    {
        return signed(key, 0, List.of());
    }

    /**
     * Parses a trust list and verifies its signature.
     *
     * @throws ParseException if the list is malformed, is not in canonical form or has an invalid signature.
     */
    public static TrustList parse(final byte[] text) throws ParseException
    {
        final TrustList list = read(text);
        if (!Arrays.equals(text, list.bytes()))
        {
            throw new ParseException("The trust list was edited manually. Review it and run 'hearsay trust sign'.", 0);
        }
        if (!OperatorKey.isSigned(list.signedBytes(), list.signature, list.operator))
        {
            throw new ParseException(
                "The trust list was changed after its operator signed it. Review it and run 'hearsay trust sign'.", 0);
        }
        return list;
    }

    /**
     * Increments the serial number of a list of trusted members, and signs the list with the given operator key.
     * Accepts a list that was edited manually or was previously signed by another operator.
     */
    public static TrustList sign(final byte[] text, final OperatorKey key) throws ParseException
    {
        final TrustList list = read(text);
        return signed(key, list.serial + 1, list.members);
    }

    private static TrustList signed(final OperatorKey key, final long serial, final List<Member> members)
    {
        final TrustList unsigned = new TrustList(key.publicKey(), serial, members, new byte[SIGNATURE_LENGTH]);
        return new TrustList(unsigned.operator, serial, members, key.sign(unsigned.signedBytes()));
    }

    private static TrustList read(final byte[] text) throws ParseException
    {
        if (text.length > MAX_LENGTH)
        {
            throw new ParseException("The trust list exceeds the limit of " + MAX_LENGTH + " bytes.", 0);
        }

        final String[] lines = new String(text, ISO_8859_1).split("\r?\n");
        final int memberCount = lines.length - HEAD_LINES - 1;
        if (memberCount < 0 || !lines[0].equals(FIRST_LINE))
        {
            throw new ParseException("The trust list is truncated or does not begin with '" + FIRST_LINE + "'.", 0);
        }
        if (memberCount > MAX_MEMBERS)
        {
            throw new ParseException("The trust list exceeds the limit of " + MAX_MEMBERS + " members.", 0);
        }

        int line = 1;
        try
        {
            final byte[] operator = parseKey(value(lines[line], OPERATOR));
            line++;
            final long serial = Long.parseLong(value(lines[line], SERIAL));
            require(
                serial >= 0 && serial <= MAX_SERIAL,
                "Serial number " + serial + " is out of range. Use 0 to " + MAX_SERIAL + ".");
            final List<Member> members = new ArrayList<>();
            for (line++; line < lines.length - 1; line++)
            {
                final Member member = member(lines[line]);
                require(
                    member.number == members.size(),
                    "The member number must be " + members.size() + ", but is " + member.number + ".");
                requireUnique(members, member);
                members.add(member);
            }
            return new TrustList(
                operator, serial, members, decode(value(lines[line], SIGNATURE), SIGNATURE_LENGTH, "a signature"));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ParseException("The trust list is invalid at line " + (line + 1) + ": " + ex.getMessage(), line);
        }
    }

    private static String value(final String line, final String name)
    {
        final String[] words = line.trim().split("\\s+");
        require(words.length == 2 && words[0].equals(name), "Expected '" + name + "' followed by a value.");
        return words[1];
    }

    private static Member member(final String line)
    {
        final String[] words = line.trim().split("\\s+");
        final boolean isRemoved = words.length == 4 && words[3].equals(REMOVED);
        require(words.length == 3 || isRemoved, "Expected NUMBER NAME PUBLIC-KEY, optionally followed by 'removed'.");
        return new Member(Integer.parseInt(words[0]), requireName(words[1]), parseKey(words[2]), isRemoved);
    }

    private static String requireName(final String name)
    {
        require(NAME.matcher(name).matches(),
            "Invalid member name '" + name + "'. Use up to 100 letters, digits, dots, hyphens and underscores.");
        return name;
    }

    private static void requireUnique(final List<Member> members, final Member added)
    {
        for (final Member member : members)
        {
            require(!Arrays.equals(member.publicKey, added.publicKey), member.isRemoved ?
                "The key of removed member " + member.name + " cannot be reused. Generate a new identity." :
                "This is already the key of " + member.name + ". Generate a separate identity for each node.");
            require(member.isRemoved || added.isRemoved || !member.name.equals(added.name),
                "Member " + member.name + " already exists. Remove it first, or choose another name.");
        }
    }

    private static void require(final boolean condition, final String message)
    {
        if (!condition)
        {
            throw new IllegalArgumentException(message);
        }
    }

    /** Formats a public key as 44 Base64 characters. */
    public static String format(final byte[] publicKey)
    {
        return Base64.getEncoder().encodeToString(publicKey);
    }

    /**
     * Parses a Base64 public key.
     *
     * @throws IllegalArgumentException if the text is not a valid public key.
     */
    public static byte[] parseKey(final String text)
    {
        require(
            !SECRET.matcher(text).matches(),
            "The value looks like a secret key, not a public key. Treat it as exposed and generate a new key.");
        return decode(text, Identity.KEY_LENGTH, "a public key");
    }

    private static byte[] decode(final String text, final int length, final String kind)
    {
        final int digits = (length + 2) / 3 * 4;
        require(
            text.length() == digits,
            "Expected " + kind + " of " + digits + " characters, but found " + text.length() + ".");
        final byte[] bytes = Base64.getDecoder().decode(text);
        require(
            bytes.length == length, "Expected " + kind + " of " + length + " bytes, but found " + bytes.length + ".");
        return bytes;
    }

    /**
     * Returns a copy of this trust list with an additional member, signed with the given operator key.
     *
     * @throws IllegalArgumentException if the list is full, if the member's name or public key is invalid or already in
     *     use, or if the list belongs to a different operator key.
     */
    public TrustList add(final String name, final byte[] publicKey, final OperatorKey key)
    {
        require(
            members.size() < MAX_MEMBERS,
            "The trust list is full. The limit of " + MAX_MEMBERS + " members includes removed members.");
        requireUsable(publicKey);
        final Member member = new Member(members.size(), requireName(name), publicKey.clone(), false);
        requireUnique(members, member);
        final List<Member> next = new ArrayList<>(members);
        next.add(member);
        return next(next, key);
    }

    private static void requireUsable(final byte[] publicKey)
    {
        final byte[] anyPrivateKey = new byte[Identity.KEY_LENGTH];
        try (Identity testIdentity = new Identity(anyPrivateKey))
        {
            testIdentity.agree(publicKey);
        }
        catch (final InvalidKeyException ex)
        {
            throw new IllegalArgumentException("Public key " + format(publicKey) + " is not a valid X25519 key.", ex);
        }
    }

    /**
     * Returns a signed copy of this list with a member marked as removed. A later member may reuse the removed member's
     * name, but not its number or public key.
     *
     * @throws IllegalArgumentException if no active member has the name, or the operator key does not match.
     */
    public TrustList remove(final String name, final OperatorKey key)
    {
        final List<Member> next = new ArrayList<>(members);
        next.replaceAll(member -> member.isRemoved || !member.name.equals(name) ?
            member : new Member(member.number, name, member.publicKey, true));
        require(
            !next.equals(members),
            "The trust list has no member " + name + ". Run 'hearsay trust list' to see the members.");
        return next(next, key);
    }

    private TrustList next(final List<Member> next, final OperatorKey key)
    {
        require(
            Arrays.equals(operator, key.publicKey()),
            "The trust list was signed with another operator key. Use that key to change the list.");
        return signed(key, serial + 1, next);
    }

    /**
     * Returns true if this list supersedes the other list: it has the same operator and a higher serial number. Ties
     * are broken by comparing signatures, so that all nodes choose the same list.
     */
    public boolean isNewerThan(final TrustList other)
    {
        return Arrays.equals(operator, other.operator) &&
            (serial > other.serial || serial == other.serial && Arrays.compare(signature, other.signature) > 0);
    }

    /** Returns the operator's public key, which must not be modified. */
    public byte[] operator()
    {
        return operator;
    }

    public long serial()
    {
        return serial;
    }

    /** Returns all members, including removed members, indexed by member number. */
    public List<Member> members()
    {
        return members;
    }

    /** Returns the member with the given number, even if it was removed, or null if the number is unassigned. */
    public Member member(final int number)
    {
        return number >= 0 && number < members.size() ? members.get(number) : null;
    }

    /** Returns the member number for this node's public key, or throws if the key is unlisted or revoked. */
    int requireLocalMember(final byte[] publicKey)
    {
        for (final Member member : members)
        {
            if (Arrays.equals(member.publicKey, publicKey))
            {
                require(
                    !member.isRemoved,
                    "This node was removed from the trust list, and its key cannot be reused. Create a new identity " +
                    "with 'hearsay keygen --identity NEW-FILE', add its public key with 'hearsay trust add', and " +
                    "start the node with the new identity and the updated list.");
                return member.number;
            }
        }

        throw new IllegalArgumentException(
            "The trust list does not admit this node. Run 'hearsay trust add NAME " + format(publicKey) +
            "' on the host that has the operator key, and copy the updated list to this node.");
    }

    /**
     * Returns the trust list index of the member with the given public key, or -1 if the key is unknown or the member
     * was removed.
     */
    public int numberOf(final byte[] publicKey)
    {
        for (final Member member : members)
        {
            if (Arrays.equals(member.publicKey, publicKey))
            {
                return member.isRemoved ? -1 : member.number;
            }
        }
        return -1;
    }

    public byte[] bytes()
    {
        return (signedText() + SIGNATURE + " " + format(signature) + "\n").getBytes(ISO_8859_1);
    }

    private byte[] signedBytes()
    {
        return signedText().getBytes(ISO_8859_1);
    }

    private String signedText()
    {
        final StringBuilder text = new StringBuilder(FIRST_LINE + "\n" +
            OPERATOR + " " + format(operator) + "\n" + SERIAL + " " + serial + "\n");
        members.forEach(member -> text.append(member).append('\n'));
        return text.toString();
    }
}

// Saved messages, and the chat with oneself.

export default {
  'message.save': 'Save',
  'message.unsave': 'Remove from saved',
  'saved.title': 'Saved messages',
  'saved.short': 'Saved',
  'saved.mark': 'Saved',
  'saved.none': 'Nothing saved yet. Choose “Save” in the menu of a message to keep it here. Only you see this list.',
  'saved.gone': 'This message was deleted, or you are no longer in its room.',
  'saved.dropped': 'Saved. The list was full, so a message that you can no longer read was removed.',
  'self.title': 'Chat with myself',
  'self.text': 'Notes and files that only you can see',
};
